"""Write the gallery's protocols in many equivalent ways, and check each with every engine.

- samples.py   the protocols, each with its property and whether it satisfies it
- variants.py  draws a way to write a sample, writes its files, and runs them
- engines.py   runs in a variant's process, and prints the verdict of each engine
"""
