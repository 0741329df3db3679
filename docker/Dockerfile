# One container is one node: PostgreSQL, the agent, etcd, HAProxy, PgBouncer and pgBackRest in one image.
#
#   docker build -f docker/Dockerfile -t tamada .
#
# Behind a proxy that inspects TLS, first copy its CA certificate to docker/authorities/NAME.crt.

ARG BASE=debian
ARG DEBIAN=trixie-slim

# --- The program with its own Java, laid out as in the packages ------------------------------------------
FROM ${BASE}:${DEBIAN} AS program
# `source` compiles it here; `stage` takes target/layout, where ./tamada layout has left one.
ARG PROGRAM=source
COPY . /source
RUN if [ "$PROGRAM" = source ] || [ ! -d /source/target/layout/tamada ]; then \
        apt-get update && apt-get install -y --no-install-recommends ca-certificates \
        && { cp /source/docker/authorities/*.crt /usr/local/share/ca-certificates/ 2>/dev/null; update-ca-certificates; } \
        && rm -rf /source/target && /source/tamada layout; \
    fi && mv /source/target/layout/tamada /program && rm -f /program/*.aot

# --- The node --------------------------------------------------------------------------------------------
FROM ${BASE}:${DEBIAN}
# 13 to 18. Those that Debian does not have come from the PostgreSQL project's own repository.
ARG PG_MAJOR=17
# An earlier version that is installed too, so that `tamada upgrade` can upgrade its data.
ARG PG_PREVIOUS=
# Locales besides en_US.UTF-8, with which the official PostgreSQL image creates its databases: "de_DE.UTF-8 fr_FR.UTF-8".
ARG LOCALES=
# Further Debian packages, such as extensions: "postgresql-17-pgvector postgresql-17-postgis-3".
ARG PACKAGES=
# Packages start nothing here, and create no cluster of their own.
RUN printf '#!/bin/sh\nexit 101\n' >/usr/sbin/policy-rc.d && chmod 755 /usr/sbin/policy-rc.d \
    && mkdir -p /etc/postgresql-common/createcluster.d \
    && echo 'create_main_cluster = false' >/etc/postgresql-common/createcluster.d/none.conf \
    && apt-get update \
    && if ! { apt-cache show "postgresql-$PG_MAJOR" && apt-cache show "postgresql-${PG_PREVIOUS:-$PG_MAJOR}"; } >/dev/null 2>&1; then \
        apt-get install -y --no-install-recommends postgresql-common ca-certificates \
        && /usr/share/postgresql-common/pgdg/apt.postgresql.org.sh -y; \
    fi \
    && apt-get install -y --no-install-recommends \
        "postgresql-$PG_MAJOR" ${PG_PREVIOUS:+"postgresql-$PG_PREVIOUS"} etcd-server etcd-client haproxy pgbouncer pgbackrest \
        openssl curl ca-certificates libnss-extrausers locales xz-utils zstd $PACKAGES \
        # Debian 13 has moved older names of time zones, such as US/Eastern, to this package.
        $(apt-cache search --names-only '^tzdata-legacy$' | cut -d' ' -f1) \
    && for locale in en_US.UTF-8 $LOCALES; do \
        awk -v name="$locale" '$1 == name { print; found = 1 } END { exit !found }' /usr/share/i18n/SUPPORTED >>/etc/locale.gen \
        || { echo "LOCALES: found $locale, expected a name from /usr/share/i18n/SUPPORTED" >&2; exit 1; }; \
    done && locale-gen \
    # initdb crashes if the machine has huge pages that the container may not use. The agent removes the first line afterward.
    # The others are initdb's usual choices. Its trials still crash, so it would choose the smallest values.
    && printf '%s\n' 'huge_pages = off # only for initdb' 'shared_buffers = 128MB' 'max_connections = 100' \
        | tee -a /usr/share/postgresql/*/postgresql.conf.sample \
    && apt-get clean \
    && rm -rf /var/lib/apt/lists/* /var/log/*.log /var/log/apt /var/lib/etcd /usr/share/locale/* /usr/share/man/* \
    && find /usr/share/doc /usr/share/postgresql/*/man -type f ! -name copyright -delete
# This list of Debian packages complements the program's bill of materials, /opt/tamada/sbom.json.
RUN mkdir -p /opt/tamada && dpkg-query --show --showformat '${Package} ${Version} ${Architecture}\n' >/opt/tamada/packages.txt

COPY --from=program /program /opt/tamada
COPY docker/tamada /usr/local/bin/tamada
# The link patronictl keeps existing scripts working. Platforms such as OpenShift assign a user ID that is in the group root
# and not in /etc/passwd. That group can therefore write the node's directories, and docker/tamada registers the user.
# An empty volume that is mounted at /mnt/backup or /mnt/second inherits the owner of that directory, and can be a repository.
RUN ln -s tamada /usr/local/bin/patronictl && ln -s tamada/runtime /opt/java \
    && install -d -o postgres -g root -m 770 /var/lib/postgresql /run/tamada /srv/node /mnt/backup /mnt/second \
    && install -d -o postgres -g root -m 775 /etc/patroni \
    && install -d -o postgres -m 3777 /run/postgresql /run/haproxy \
    && sed -i 's/^passwd:.*files/& extrausers/' /etc/nsswitch.conf \
    && install -d /var/lib/extrausers && ln -sf /var/lib/postgresql/.users /var/lib/extrausers/passwd

ENV PATH=/usr/lib/postgresql/$PG_MAJOR/bin:/opt/java/bin:$PATH \
    LANG=C.UTF-8 \
    MALLOC_ARENA_MAX=2 \
    PGDATA=/var/lib/postgresql/data \
    PATRONICTL_CONFIG_FILE=/etc/patroni/patroni.yml

# Runs a node once to create the AOT cache, which halves the startup time. This is also a test: the build fails if the
# node does not become the leader.
COPY docker/train packaging/rehearse /tmp/
RUN /tmp/train && rm -rf /tmp/train /tmp/rehearse /var/lib/postgresql/* /etc/patroni/* \
    # The volume is where a node can always write, also with a read-only root.
    && ln -s /var/lib/postgresql/patroni.yml /etc/patroni/patroni.yml

LABEL org.opencontainers.image.title="Tamada" \
      org.opencontainers.image.licenses="Apache-2.0" \
      org.opencontainers.image.description="One node of a highly available PostgreSQL cluster"

# For a node without persistent data, set PGDATA to /srv/node/data.
VOLUME /var/lib/postgresql
EXPOSE 5432 6432 6433 8008 2379 2380
HEALTHCHECK --interval=10s --timeout=3s --start-period=60s \
    CMD curl --noproxy '*' --fail --silent --max-time 2 --output /dev/null "http://127.0.0.1:${PATRONI_API_PORT:-8008}/liveness"
# PID 1 is a small C program that reaps zombies, forwards signals, and restarts the agent while PostgreSQL keeps running.
# If it starts as root, it makes `postgres` the owner of these directories and switches to that user. Any other user in
# the group root can also start it, and the root file system can be read-only.
ENTRYPOINT ["/opt/tamada/libexec/tamada-init", "--own=/var/lib/postgresql", "--own=/etc/patroni", "--own=/run/tamada", \
            "--own=/run/postgresql", \
            "/usr/local/bin/tamada", "node"]
