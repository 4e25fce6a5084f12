"""The systems from which the trials of lab03 are generated, and the situations that they aim at."""
