#!/usr/bin/env bash
# Install the code so that other users can read only what a sandbox contains: the library and autograder/inside.
set -euo pipefail
umask 022
chmod 700 /autograder

cp -R /autograder/source/code /opt/ds101/
cd /opt/ds101/code
mkdir -p autograder/__pycache__
chmod -R u=rwX,go= .
chmod -R go+rX ds101 autograder/inside
chmod go+x . autograder
