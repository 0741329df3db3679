# shellcheck shell=sh
# Records with which versions of the programs the tests have passed. scripts/versions-page puts the records into the manual.

# The container of --newest shares this directory with the checkout.
version_records=$root/.build/complete/versions

# Prints the first version in the output of a command, or a dash.
reported_version() {
    PATH=$PATH:/usr/sbin "$@" 2>/dev/null | grep -oE '[0-9]+(\.[0-9.]+|(beta|rc)[0-9]+)' | head -n 1 | grep . || echo -
}

record_journeys() {
    server=$(printf '%s\n' /usr/lib/postgresql/*/bin/postgres | sort -V | tail -n 1)
    [ -z "$oldest" ] || server=$own_versions/$oldest/bin/postgres
    mkdir -p "$version_records"
    printf '| %s | %s | %s | %s | %s |\n' "$(reported_version "$server" --version)" "$(reported_version etcd --version)" \
        "$(reported_version haproxy -v)" "$(reported_version pgbouncer --version)" "$(reported_version pgbackrest version)" \
        >>"$version_records/journeys"
}
