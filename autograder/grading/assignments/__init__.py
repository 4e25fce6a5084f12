"""An assignment's source notebooks, and the form in which students receive them.

- source.py               the source and the released form of each notebook of a lab
- questions.py            the graded checks of a lab, and their seeds
- check_coverage.py       refuses properties that are in no check cell or in several
- point_settings.py       reads and validates `c.Ds101.points`
- point_overrides.py      applies those points to notebooks and to the student bundle
- check_points.py         supplies them to `ds101 check`
- edits.py                finds the student's own text in a notebook
- fingerprints.py         identifies the code that computed a grade
- regions.py              finds solutions, hidden tests and mark schemes, and mistakes in their markers
- stubs.py                chooses the code that replaces a solution in a released notebook
- hidden_files.py         the data files that students do not receive
- release.py              `ds101 release`
- selection.py            the chapters and labs that an instructor has chosen to release
- bundle_contents.py      the files of the complete student bundle
- partial_bundle.py       removes the unreleased chapters and labs from a bundle, with their files
- bundle_navigation.py    makes a bundle's course map, READMEs and links match what it contains
- bundle_leaks.py         searches a bundle for solutions and hidden tests
- bundle_output.py        writes a bundle as a folder and a zip file
- hub_bundle.py           turns a bundle into the one for a JupyterHub, with the files of hub_files/
- readiness.py            refuses to grade a lab that is unbuilt or checks a property twice
- edited_sources.py       finds the text sources that have been edited but not rebuilt
- edited_inputs.py        warns about the quizzes and other files that have changed since their chapters were built
- release_checks.py       compares the student bundle with the assignments' sources
"""
