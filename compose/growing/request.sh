#!/bin/sh
# The provisioner in a container of growing.yaml: request.sh add|stop|remove NAME
#
# It creates an empty file whose name is the request, and waits for the reply of `growing.sh serve` on the Docker host.
set -eu

cd "$(dirname "$0")"
verb=${1:?expected add, stop or remove}
name=${2:?expected the name of a node}
accept_timeout=30

id=$(od -An -N8 -tx1 /dev/urandom | tr -d ' \n')
request=requests/$id.$verb.$name
# An earlier call for this node may have been killed. Its request must not run after this one.
rm -f requests/*.*."$name"
trap 'rm -f "$request"' EXIT
: >"$request"

waited=0
until [ -e "replies/$id.result" ]; do
    if [ -e "replies/$id.running" ] && [ -e "$request" ]; then
        waited=0
    elif [ $((waited += 1)) -gt $accept_timeout ]; then
        echo "The Docker host has not accepted the request within $accept_timeout s. Run compose/growing.sh serve there." >&2
        exit 1
    fi
    sleep 1
done
result=$(cat "replies/$id.result")
echo "$result"
[ "$result" = succeeded ]
