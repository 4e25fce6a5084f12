# Run `make help` to list the targets. `start.py` does the work, and it can also be run without make.

PYTHON ?= python3
VENV := .venv
BIN := $(VENV)/$(if $(filter Windows_NT,$(OS)),Scripts,bin)
# Put the environment on PATH, because some tools call others by name. For example, nbgrader runs `alembic`.
export PATH := $(CURDIR)/$(BIN):$(PATH)

.DEFAULT_GOAL := help
.PHONY: help start install clean

help:  ## list the targets
	@awk -F ':.*## ' '/^[a-z-]+:.*## / { printf "  make %-16s %s\n", $$1, $$2 }' $(MAKEFILE_LIST)

start:  ## open the course in JupyterLab
	@$(PYTHON) start.py

install::  ## install all packages into the virtual environment
	@$(PYTHON) start.py --install

clean:  ## remove the environment and tool caches
	rm -rf $(VENV) .mypy_cache .pytest_cache .ruff_cache .hypothesis .import_linter_cache
	rm -rf workbench/build workbench/node_modules

# Targets for instructors and maintainers. The student bundle does not include this file.
-include maintain.mk
