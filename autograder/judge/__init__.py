"""The judge, which never shares an interpreter with student code and trusts only what it observes.

The runtimes and the checks run here, just as they do in a student's notebook. In place of the student's classes, they
get stubs that send each event to a sandbox and apply the effects that come back. Each node has its own sandbox.

- sandbox_pool.py       the sandboxes of one submission, each started on its first connection
- connection.py, connection_cache.py   a connection to a sandbox, and this process's open connections
- errors.py             the judge's own exceptions for failures in a sandbox
- untrusted_text.py     sanitizing text and source locations from a sandbox
- values.py             decoding plain data from a sandbox, with placeholders for other values
- sandboxed_node.py     the stub for a node; effects.py applies its handlers' effects
- incarnation.py        one incarnation of a node
- handler_cache.py      the cached outcomes of simulated handler runs
- evasion_check.py      detecting a node that behaves differently under the model checker
- remote_functions.py   running the course's helper functions in the sandbox that holds the student's code
- sandboxed_call.py     the stubs for functions and for classes that are not nodes
- solution.py           reading an exported solution and creating stubs for its parts
- findings.py           asking a sandbox for the beginners' mistakes in a solution
- time_limit.py         a time limit for a block of code
- confirmation.py       repeating each counterexample in a fresh sandbox before it costs points
- scoring.py            grading one question
- failing_steps.py      finding the first failing step of a task that lost points, for the class report
- cell_tests.py         scoring an ordinary nbgrader test by its cell's outputs
- cell_results.py       reading such a test's result from its last value, or from a test runner's summary
- cell_code.py          what such a test's code says about the meaning of its outputs
- cell_test_holds.py    holding a failed ordinary test for manual review unless the code ran and is wrong
- hidden_data.py        holding a submission that reads hidden files, and withholding outputs that may show them
- interruptions.py      flagging a grade for manual review if the solution needs a cell that did not finish
- notebook.py           running a whole notebook and grading the solutions that it exports
"""
