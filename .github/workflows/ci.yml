# Runs the stages of .ci/run as parallel jobs, for every pull request and for every push to main.
name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  stage:
    name: ${{ matrix.command }}
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        command: [./tamada test, ./tamada test --journeys, ./tamada test --components, ./tamada test --shipped, ./tamada check]
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
          check-latest: true
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      # The tests install Helm, rclone and further versions of PostgreSQL with it.
      - uses: mamba-org/setup-micromamba@v3
      # The user postgres runs the further versions of PostgreSQL from the checkout, which is below this directory.
      - run: chmod o+x "$HOME"
      # ansible-lint refuses to run if the first Ansible in PATH is not the one of its own package.
      - if: matrix.command == './tamada check'
        run: pipx uninstall ansible-core
      # Without this image, the tests of the packages and of the container image are skipped.
      - run: docker pull debian:trixie-slim
      # The tests run as root, because they install packages and start servers as the user postgres.
      - run: sudo env "PATH=$PATH" "JAVA_HOME=$JAVA_HOME" ${{ matrix.command }}

  # Builds the packages and the image on arm64, and fails over with each of them.
  arm64:
    runs-on: ubuntu-24.04-arm
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
          check-latest: true
      - run: docker pull debian:trixie-slim
      - run: sudo env "PATH=$PATH" "JAVA_HOME=$JAVA_HOME" ./tamada test --shipped PackagesTest ImageJourneyTest

  # A rule for protected branches can require this one job.
  ci:
    if: always()
    needs: [stage, arm64]
    runs-on: ubuntu-24.04
    steps:
      - run: test "${{ needs.stage.result }} ${{ needs.arm64.result }}" = "success success"
