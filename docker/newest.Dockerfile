# The newest versions of the programs that Tamada calls, for `./tamada test --newest`. Debian's experimental suite has those
# that are newer than in its unstable suite.
FROM debian:sid-slim
ARG DAY
RUN printf '#!/bin/sh\nexit 101\n' >/usr/sbin/policy-rc.d && chmod 755 /usr/sbin/policy-rc.d \
    && mkdir -p /etc/postgresql-common/createcluster.d \
    && echo 'create_main_cluster = false' >/etc/postgresql-common/createcluster.d/none.conf \
    && rm -f /etc/apt/sources.list.d/* \
    && printf 'deb http://deb.debian.org/debian %s main\n' unstable experimental >/etc/apt/sources.list \
    && apt-get update \
    && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends \
        etcd-server etcd-client pgbouncer pgbackrest patroni python3-etcd python3-psycopg maven gcc libc6-dev \
        iproute2 iptables procps curl openssl unzip prometheus rclone \
    && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends -t experimental postgresql-19 haproxy
