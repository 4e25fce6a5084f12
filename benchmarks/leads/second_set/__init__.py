"""Model-written bugs that were held out from all tuning of the leads.

Each is an edit in one place of a lab's reference solution.

- labNN.py  the list `BUGS` for one lab
"""
