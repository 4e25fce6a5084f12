"""The systems from which the trials of lab04 are generated, and the situations that they aim at."""
