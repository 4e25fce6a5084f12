"""A question's diagram as a PNG file, because Canvas removes SVG from a question's text."""

from functools import cache
from io import BytesIO

lazy from PIL import Image, ImageDraw
lazy from PIL.ImageFont import FreeTypeFont, ImageFont, load_default

from ds101.practice.figure import FONT_SIZE, Figure

PNG_SCALE = 2


def png(figure: Figure) -> bytes:
    """Return a diagram as a grayscale PNG file, at `PNG_SCALE` times its size."""
    image = Image.new("L", (figure.width * PNG_SCALE, figure.height * PNG_SCALE), "white")
    pen = ImageDraw.Draw(image)
    for shape in figure.shapes:
        points = [(x * PNG_SCALE, y * PNG_SCALE) for x, y in shape.points]
        if shape.kind == "text":
            pen.text(points[0], shape.text, shape.color, _font(), anchor="mm")
        elif shape.kind == "circle":
            pen.ellipse(points, shape.color, "black", PNG_SCALE)
        elif shape.kind == "polygon":
            pen.polygon(points, shape.color)
            pen.line([*points, points[0]], "black", PNG_SCALE)
        else:
            pen.line(points, shape.color, PNG_SCALE)
    file = BytesIO()
    image.save(file, "PNG")
    return file.getvalue()


@cache
def _font() -> FreeTypeFont | ImageFont:
    return load_default(FONT_SIZE * PNG_SCALE)
