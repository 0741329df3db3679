# Runs the parts of .ci/complete every night, except for the one that needs a Kubernetes cluster.
name: Nightly

on:
  schedule:
    - cron: "17 1 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  list:
    runs-on: ubuntu-24.04
    outputs:
      parts: ${{ steps.list.outputs.parts }}
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - id: list
        run: echo "parts=$(.ci/complete --list | grep -vx kubernetes | jq -cRn '[inputs]')" >>"$GITHUB_OUTPUT"

  part:
    needs: list
    name: ${{ matrix.part }}
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(needs.list.outputs.parts) }}
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
          # Some tests build the last release from the history.
          fetch-depth: 0
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      # The tests install Helm, rclone and further versions of PostgreSQL with it.
      - uses: mamba-org/setup-micromamba@v3
      # The user postgres runs the further versions of PostgreSQL from the checkout, which is below this directory.
      - run: chmod o+x "$HOME"
      # ansible-lint refuses to run if the first Ansible in PATH is not the one of its own package.
      - if: matrix.part == 'check'
        run: pipx uninstall ansible-core
      # Without this image, the tests of the packages and of the container image are skipped.
      - run: docker pull debian:trixie-slim
      - if: startsWith(matrix.part, 'newest')
        run: docker pull debian:sid-slim
      - if: matrix.part == 'arm64'
        run: sudo apt-get update && sudo apt-get install --yes --no-install-recommends qemu-user-static binfmt-support
      - run: sudo git config --global --add safe.directory "$GITHUB_WORKSPACE"
      # The tests run as root, because they install packages and start servers as the user postgres.
      - run: sudo env "PATH=$PATH" "JAVA_HOME=$JAVA_HOME" .ci/complete ${{ matrix.part }}
