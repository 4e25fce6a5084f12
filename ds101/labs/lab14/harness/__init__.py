"""The nodes of a trial, and the notebook's client."""
