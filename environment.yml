# The environment for conda.
name: ds101
channels:
  - conda-forge
dependencies:
  - python=3.15
  - pip
  # pip installs the packages that pyproject.toml lists, because conda-forge lacks builds of several for Python 3.15.
  - pip:
      - -e .[student]
