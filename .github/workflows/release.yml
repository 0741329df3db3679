# Publishes the version whose tag ./tamada release has created. CONTRIBUTING.md lists the variables and the secrets.
name: Release

on:
  push:
    tags: ["v[0-9]+.[0-9]+.[0-9]+"]

permissions:
  contents: read

# Two releases must not change the published directory at the same time.
concurrency: release

env:
  URL: ${{ vars.RELEASE_URL }}
  IMAGE: ${{ vars.RELEASE_IMAGE }}
  KEY: ${{ vars.RELEASE_KEY }}
  DESTINATION: ${{ vars.RELEASE_DESTINATION }}

jobs:
  # Fails before anything is built if a parameter is missing or wrong.
  check:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - name: Compare the tag with the version of the sources
        run: grep -F "<revision>${GITHUB_REF_NAME#v}</revision>" pom.xml
      - &login
        name: Log in to the registry
        env:
          REGISTRY_USER: ${{ secrets.RELEASE_REGISTRY_USER }}
          REGISTRY_PASSWORD: ${{ secrets.RELEASE_REGISTRY_PASSWORD }}
        run: |
          : "${IMAGE:?set the variable RELEASE_IMAGE}" "${REGISTRY_USER:?set the secret RELEASE_REGISTRY_USER}"
          echo "${REGISTRY_PASSWORD:?set the secret RELEASE_REGISTRY_PASSWORD}" |
            docker login --username "$REGISTRY_USER" --password-stdin "${IMAGE%%/*}"
      - &credentials
        name: Install the signing key and the credentials of the web server
        env:
          SECRET_KEY: ${{ secrets.RELEASE_SECRET_KEY }}
          REMOTES: ${{ secrets.RELEASE_RCLONE_CONFIG }}
        run: |
          echo "${SECRET_KEY:?set the secret RELEASE_SECRET_KEY}" | gpg --batch --import
          echo "${REMOTES:?set the secret RELEASE_RCLONE_CONFIG}" | install -D -m 600 /dev/stdin ~/.config/rclone/rclone.conf
      - run: packaging/upload "$DESTINATION" --url "$URL" --image "$IMAGE" --key "$KEY" --check

  packages:
    needs: check
    strategy: &architectures
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 60
    # The packages require the C library of the system that builds them, so this is the oldest supported Debian.
    container:
      image: debian:bookworm-slim
      options: --init
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - &java
        uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
          check-latest: true
      # The training of the startup caches covers TLS only if openssl is installed.
      - run: apt-get update && apt-get install --yes --no-install-recommends openssl
      - run: ./tamada package
      - uses: actions/upload-artifact@v7
        with:
          name: ${{ matrix.runner }}
          path: target/packages
          compression-level: 0
          if-no-files-found: error

  image:
    needs: check
    strategy: *architectures
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - *java
      - run: ./tamada image
      - *login
      - run: packaging/push-image "$IMAGE"

  # The image comes first, because the chart names it.
  publish:
    needs: [packages, image]
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v8
        with:
          path: target/architectures
      - *login
      - run: packaging/push-image "$IMAGE" --join
      - *credentials
      - run: packaging/upload "$DESTINATION" --url "$URL" --image "$IMAGE" --key "$KEY" target/architectures/*
