"""A student's own copy of the course.

- start.py           `ds101 start`, which creates the copy and opens it in JupyterLab
- progress.py        reading the student's progress from the notebooks in the copy
- stored_notebooks.py  reading the results and generated text that earlier releases saved without metadata
- paths.py           the student's choice of a path through the course, and where to continue
- place.py           the cell at which the student continues a chapter or lab
- home_page.py       the text of the home page
- server.py          serving the home page in JupyterLab
- upgrade.py         upgrading the copy without overwriting the student's work
- originals.py       restoring a lab that was renamed or deleted
- lab_links.py       leading a lab's links to the copy of each chapter
- fetched_lab.py     updating a lab's folder from the exchange
- submit_guard.py    stopping the submission of a notebook that is older than its Python file
- notebook_merge.py  applying a correction to a notebook in which the student has worked
"""
