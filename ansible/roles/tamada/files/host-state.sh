#!/bin/sh
# host-state.sh CONFIG_FILE OUTDATED_AGENT_FILE: prints the state of this host as YAML, without any secret.
set -eu

report() {
    key=$1
    shift
    if "$@"; then echo "$key: true"; else echo "$key: false"; fi
}

# Succeeds if the host has the files of any node, even if the configuration file was lost.
has_cluster_files() {
    for file in /etc/tamada/*.yml /etc/tamada/*-ca.pem /var/lib/postgresql/tamada/*/PG_VERSION /var/lib/pgsql/tamada/*/PG_VERSION; do
        if [ -e "$file" ]; then return 0; fi
    done
    return 1
}

is_running() {
    case $(systemctl show --value --property ActiveState tamada.service) in active | activating | reloading) ;; *) return 1 ;; esac
}

agent=$(systemctl show --value --property InvocationID tamada.service)

report is_node test -e "$1"
report has_cluster_files has_cluster_files
report is_running is_running
report is_witness grep -Eqs '^ +witness: true' "$1"
report has_outdated_agent grep -qsxF "${agent:-none}" "$2"
grep -s '^name:' "$1" || true
