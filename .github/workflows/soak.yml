# Runs `make soak` every week, with a new seed each time.
name: soak

on:
  schedule:
    - cron: "17 2 * * 6"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  soak:
    runs-on: ubuntu-latest
    timeout-minutes: 360  # GitHub's maximum. `make soak` takes about three hours on two cores.
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-python@v7
        with:
          python-version-file: .python-version
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
          cache-dependency-path: docs/site/package-lock.json
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - run: sudo sh .ci/ubuntu
      - run: make soak SEED=${{ github.run_number }}
