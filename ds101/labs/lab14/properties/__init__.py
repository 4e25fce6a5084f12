"""The graded properties, in one module per task."""
