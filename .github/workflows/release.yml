# Start this by hand with a commit from docs/releases.md to publish that release.
# On PyPI, name this file and the environment `pypi` as a trusted publisher.
name: release

on:
  workflow_dispatch:
    inputs:
      commit:
        description: The full hash of the release's commit
        required: true

permissions:
  contents: read

jobs:
  publish:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    environment: pypi
    permissions:
      contents: read
      id-token: write
    steps:
      - uses: actions/checkout@v7
        with:
          ref: ${{ inputs.commit }}
          persist-credentials: false
      - uses: actions/setup-python@v7
        with:
          python-version-file: .python-version
      - run: make package
      - name: Check that this is not a development version
        run: test -z "$(find build/package -name '*.dev*')"
      - run: .venv/bin/uv publish --trusted-publishing always "build/package/ds101-*"  # never ds101_instructor, which has the solutions
