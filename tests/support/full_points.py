"""An assertion about a correct solution's grade that also holds on a busy machine."""


def assert_loses_no_point(grade):
    """Accept full points, or a hold because the machine missed deadlines on real processes, which grading retries."""
    if grade.points is None and grade.retryable and grade.explanations:
        assert "broken" not in dict(grade.verdicts).values(), grade.text
        assert all("too busy" in " ".join(text.split()) for _, text in grade.explanations), grade.text
    else:
        assert grade.points == grade.max_points, f"{grade.reason}\n{grade.text}"
