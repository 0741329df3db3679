# The base of the images that ./tamada test --arm64 builds.
FROM arm64v8/debian:trixie-slim AS base
# qemu's default processor has pointer authentication, whose emulation makes programs several times slower.
ENV QEMU_CPU=cortex-a72

# The tools that build and try the packages.
FROM base
RUN mkdir -p /usr/share/man/man1 /etc/postgresql-common/createcluster.d \
    && echo 'create_main_cluster = false' >/etc/postgresql-common/createcluster.d/none.conf \
    && apt-get update && apt-get install -y --no-install-recommends \
        openjdk-25-jdk-headless binutils gcc libc6-dev rpm unzip jq postgresql etcd-server openssl curl
