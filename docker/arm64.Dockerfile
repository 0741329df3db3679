# The tools with which ./tamada test --arm64 builds and tries the packages.
FROM arm64v8/debian:trixie-slim
RUN mkdir -p /usr/share/man/man1 /etc/postgresql-common/createcluster.d \
    && echo 'create_main_cluster = false' >/etc/postgresql-common/createcluster.d/none.conf \
    && apt-get update && apt-get install -y --no-install-recommends \
        openjdk-25-jdk-headless binutils gcc libc6-dev rpm unzip jq postgresql etcd-server openssl curl
