name: Python
description: >
  Installs the Python of .python-version with micromamba, because the builds of actions/setup-python are made for Ubuntu.
  Test scripts that are started directly, such as tests/kubernetes/run, need its PyYAML.
runs:
  using: composite
  steps:
    # Only the interpreter goes on the PATH, so that CMake finds none of the environment's libraries.
    - shell: bash
      run: |
        micromamba create --yes --quiet --prefix /opt/python --channel conda-forge "python=$(cat .python-version)" pyyaml
        ln -s /opt/python/bin/python3 /usr/local/bin/python3
