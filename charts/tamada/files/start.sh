#!/bin/sh
# Starts the node of one pod. Usage: start.sh POSTGRESQL_VERSION
set -eu

volume=/var/lib/postgresql
binaries=/usr/lib/postgresql/$1/bin
if [ ! -d "$binaries" ]; then
    echo "postgresql.version: found $1, expected a version that the image contains:" "$(cd /usr/lib/postgresql && echo *)" >&2
    exit 2
fi
PATH=$binaries:$PATH

# After a forced deletion, the previous pod can still be running on this volume. PostgreSQL cannot detect a server in
# another container, so process 1 holds a lock for as long as the container runs.
exec 9>>$volume/pod.lock
if ! flock --nonblock 9; then
    echo "Waiting for another pod to stop using this volume."
    flock 9
fi

# After `tamada node remove`, the pod stays idle until the release is scaled down. A new pod always belongs to the cluster, and
# so does a pod whose node was removed in its absence. The directory /run lasts as long as the pod.
if [ ! -e /run/started ] || [ -e $volume/removed ]; then rm -f $volume/leave; fi
: >/run/started

# The size is read from a file, so that scaling restarts no pod. A new cluster always needs pod 0, even if the
# StatefulSet was scaled without Helm.
ordinal=${NODE_NAME##*-}
size=$(cat "$TAMADA_KUBERNETES_RELEASE_DIRECTORY/replicas")
export MIN_NODES=$((size > 3 || ordinal >= size ? 3 : size)) ETCD_VOTE=$((ordinal < 3))

# A pod without a memory limit is tuned for its request, because it shares the machine with other pods.
if [ -n "${POD_MEMORY_REQUEST_MB:-}" ]; then
    export TAMADA_TUNING_MEMORY="${TAMADA_TUNING_MEMORY:-$((POD_MEMORY_REQUEST_MB < 256 ? 256 : POD_MEMORY_REQUEST_MB))MB}"
fi

exec /opt/tamada/libexec/tamada-init /usr/local/bin/tamada node
