FROM python:3.15
# Use an ordinary user. Otherwise, on Linux, root would own the files in the workspace.
RUN useradd --create-home --shell /bin/bash reader
