"""The text sources of chapters and labs as notebooks. The tests share them, so they must not modify them."""

from functools import cache

from ds101.notebooks.convert import convert

converted = cache(convert)
