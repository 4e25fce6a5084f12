#!/usr/bin/env bash
# Gradescope runs this script once, as root, to build the autograder's image.
set -euo pipefail
umask 022
cd /autograder/source

export DEBIAN_FRONTEND=noninteractive
apt-get update
apt-get install --yes --no-install-recommends bubblewrap ca-certificates python3-venv util-linux

# The image's Python may be too old for ds101, so it only installs uv, which downloads the right version if necessary.
/usr/bin/python3 -m venv /opt/ds101/uv
/opt/ds101/uv/bin/pip install --no-cache-dir "$(grep -o '^uv==[0-9.]*' requirements.lock)"
export UV_PYTHON_INSTALL_DIR=/opt/ds101/python UV_NO_CACHE=1
# The short PATH hides any Python in root's home folder, which an unprivileged user could not run.
PATH=/usr/bin:/bin /opt/ds101/uv/bin/uv venv --python "$(cat python-version)" /opt/ds101/venv
/opt/ds101/uv/bin/uv pip install --python /opt/ds101/venv --requirements requirements.txt --constraints requirements.lock

bash install_code.sh

# Student code cannot write bytecode, so compile what it imports now. A broken installation also fails here.
cd /opt/ds101/code
../venv/bin/python -m compileall -q ds101 autograder
../venv/bin/python -c 'import anywidget, ipykernel.kernelapp, matplotlib.pyplot, autograder.gradescope.__main__'
