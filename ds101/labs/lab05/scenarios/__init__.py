"""The systems from which the trials of lab05 are generated, and the situations that they aim at."""
