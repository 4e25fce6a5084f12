"""Export an exam as a QTI 1.2 package for Canvas: a quiz with one question group per question type."""

from io import BytesIO
from xml.etree.ElementTree import Element
from zipfile import ZIP_DEFLATED, ZipFile, ZipInfo

from autograder.exam.elements import add, serialize
from autograder.exam.pages import lms_html, worked_html
from autograder.exam.variants import Exam
from ds101.practice.question import Question

RESPONSE = "response1"


def canvas_package(exam: Exam) -> bytes:
    """Return a zip file for Canvas's QTI import."""
    # Canvas matches imported items by identifier throughout a course, so different exams need different identifiers.
    identifier = f"ds101_{exam.code}"
    root = Element("questestinterop", xmlns="http://www.imsglobal.org/xsd/ims_qtiasiv1p2")
    assessment = add(root, "assessment", ident=identifier, title=exam.title)
    _add_metadata(assessment, cc_maxattempts="1")
    section = add(assessment, "section", ident="root_section")
    images: dict[str, bytes] = {}
    for kind, (title, questions) in zip(exam.types, exam.pools(), strict=True):
        prefix = f"{identifier}_{kind.name}"
        group = add(section, "section", ident=prefix, title=title)
        selection = add(group, "selection_ordering/selection")
        add(selection, "selection_number", "1")
        add(selection, "selection_extension/points_per_item", str(kind.points))
        for number, question in enumerate(questions, start=1):
            # Canvas rewrites an image's address if it is the path of a file in the manifest.
            html, files = lms_html(question, "images")
            images |= {f"images/{name}": data for name, data in files.items()}
            _fill_item(add(group, "item", ident=f"{prefix}_{number}", title=title), question, html, kind.points)
    path = f"{identifier}/{identifier}.xml"
    contents = {"imsmanifest.xml": _manifest(identifier, path, list(images)), path: serialize(root), **images}
    package = BytesIO()
    with ZipFile(package, "w") as archive:
        for name, data in contents.items():
            archive.writestr(ZipInfo(name), data, ZIP_DEFLATED)
    return package.getvalue()


def _manifest(identifier: str, path: str, images: list[str]) -> bytes:
    manifest = Element(
        "manifest", identifier=f"{identifier}_manifest", xmlns="http://www.imsglobal.org/xsd/imsccv1p1/imscp_v1p1"
    )
    metadata = add(manifest, "metadata")
    add(metadata, "schema", "IMS Content")
    add(metadata, "schemaversion", "1.1.3")
    add(manifest, "organizations")
    resources = add(manifest, "resources")
    add(add(resources, "resource", identifier=identifier, type="imsqti_xmlv1p2"), "file", href=path)
    for number, image in enumerate(images):
        resource = add(resources, "resource", identifier=f"{identifier}_image{number}", type="webcontent", href=image)
        add(resource, "file", href=image)
    return serialize(manifest)


def _add_metadata(parent: Element, **fields: str) -> None:
    metadata = add(parent, "qtimetadata")
    for label, entry in fields.items():
        field = add(metadata, "qtimetadatafield")
        add(field, "fieldlabel", label)
        add(field, "fieldentry", entry)


def _fill_item(item: Element, question: Question, html: str, points: int) -> None:
    is_number = isinstance(question.answer, int)
    if question.is_written:
        kind = "essay"
    elif question.choices:
        kind = "multiple_choice"
    elif is_number:
        kind = "numerical"
    else:
        kind = "short_answer"
    _add_metadata(add(item, "itemmetadata"), question_type=f"{kind}_question", points_possible=str(points))
    presentation = add(item, "presentation")
    add(presentation, "material/mattext", f"<div>{html}</div>", texttype="text/html")

    processing = add(item, "resprocessing")
    add(processing, "outcomes/decvar", maxvalue="100", minvalue="0", varname="SCORE", vartype="Decimal")
    always = add(processing, "respcondition", **{"continue": "Yes"})
    add(always, "conditionvar/other")
    add(always, "displayfeedback", feedbacktype="Response", linkrefid="general_fb")
    correct = add(processing, "respcondition", **{"continue": "No"})
    condition = add(correct, "conditionvar")
    if not question.is_written:
        add(correct, "setvar", "100", action="Set", varname="SCORE")
    feedback = add(item, "itemfeedback", ident="general_fb")
    add(feedback, "flow_mat/material/mattext", worked_html(question), texttype="text/html")

    response = add(
        presentation, "response_lid" if question.choices else "response_str", ident=RESPONSE, rcardinality="Single"
    )
    if question.choices:
        options = add(response, "render_choice")
        for number, choice in enumerate(question.choices, start=1001):
            add(add(options, "response_label", ident=str(number)), "material/mattext", choice, texttype="text/plain")
            if choice == question.answer:
                add(condition, "varequal", str(number), respident=RESPONSE)
    elif question.is_written:
        add(response, "render_fib/response_label", ident="answer1", rshuffle="No")
        add(condition, "other")
    elif is_number:
        add(add(response, "render_fib", fibtype="Decimal"), "response_label", ident="answer1")
        # An exact number is written together with its margin of error, which is zero here.
        either = add(condition, "or")
        add(either, "varequal", question.short_answer, respident=RESPONSE)
        bounds = add(either, "and")
        for bound in ("vargte", "varlte"):
            add(bounds, bound, question.short_answer, respident=RESPONSE)
    else:
        add(response, "render_fib/response_label", ident="answer1", rshuffle="No")
        for spelling in question.accepted_answers:
            add(condition, "varequal", spelling, respident=RESPONSE)
