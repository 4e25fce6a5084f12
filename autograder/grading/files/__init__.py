"""Writing files into a course without losing an edit or exposing it to other accounts.

- folders.py        writes the folders in autograded/ and the output files of commands
- written_files.py  replaces the outputs that ds101 wrote, and renames any others
- privacy.py        closes the course to other accounts
"""
