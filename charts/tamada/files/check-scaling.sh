#!/bin/sh
# Fails if scaling down would delete a pod that is still an etcd member, or that an unconfirmed operation depends on.
# Usage: check-scaling.sh STATEFULSET DOMAIN_OF_THE_PODS REPLICAS HIGHEST_ORDINAL
set -eu

for ordinal in $(seq "$3" "$4"); do
    getent hosts "$1-$ordinal.$2" >/dev/null || continue
    # The request has no credentials. This hook cannot verify the server, because it may run before the Secret exists.
    response=$(curl --noproxy '*' --silent --show-error --insecure --max-time 20 --write-out ' (status %{http_code})' \
        "https://$1-0.$2:8008/v1/pod/scaling/$3") || true
    echo "$response"
    case $response in
    *"(status 200)") exit 0 ;;
    *"(status 409)") exit 1 ;;
    esac
    # Without an answer, pods that run no etcd may still be deleted. Their volumes stay, and the leader keeps a needed member.
    exit $(($3 < 3))
done
echo "Scaling removes no pod."
