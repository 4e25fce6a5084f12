"""The systems from which the trials of lab02 are generated, and the situations that they aim at."""
