"""Reading the tables, dates and names that people and learning management systems write.

- names.py          recognizes labs and people in file names
- spreadsheet.py    reads CSV files as spreadsheets save them
- dates.py          parses dates and times
- archive_names.py  parses the file names in an LMS archive
"""
