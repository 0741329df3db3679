#!/bin/sh
# Fails if scaling down would delete a pod that is still an etcd member.
# Usage: check-scaling.sh STATEFULSET DOMAIN_OF_THE_PODS REPLICAS
set -eu

for ordinal in $(seq "$3" 2); do
    if getent hosts "$1-$ordinal.$2" >/dev/null; then
        # The request has no credentials. This hook cannot verify the server, because it may run before the Secret exists.
        exec curl --noproxy '*' --silent --show-error --fail-with-body --insecure --max-time 20 "https://$1-0.$2:8008/v1/pod/scaling/$3"
    fi
done
echo "Scaling removes no pod."
