#!/bin/sh
# Runs the cluster of growing.yaml on the Docker host. See docs/how-to/grow-and-shrink.md.
#
#   growing.sh serve          carries out the requests of the nodes to add, stop or remove a node
#   growing.sh delete NAME    deletes the data of a node that a rollback has stopped
#   growing.sh destroy        deletes all containers and all data
#   growing.sh ARGUMENTS      runs docker compose with the present nodes, as in: growing.sh up --detach
set -eu

here=$(dirname "$(readlink -f "$0")")
project=${COMPOSE_PROJECT_NAME:-tamada-growing}
# Containers can write only in requests/, and read only replies/. Each file in nodes/ has the state of one node.
state=$here/.growing/$project
# haproxy.cfg has this many server slots.
max_nodes=9
export GROWING_STATE="$state" GROWING_FILE="$here/growing.yaml"

fail() {
    echo "growing.sh: $*" >&2
    exit 1
}

# The characters are listed, because a range such as a-z depends on the locale.
letters=abcdefghijklmnopqrstuvwxyz
digits=0123456789

# The final digit distinguishes a node from the other services.
is_node_name() {
    case $1 in
    *[!$letters$digits-]*) return 1 ;;
    [$letters]*[$digits]) [ ${#1} -le 20 ] ;;
    *) return 1 ;;
    esac
}

is_request_id() {
    case $1 in *[!${digits}abcdef]*) return 1 ;; esac
    [ ${#1} -eq 16 ]
}

# Prints `first` for the node that may create the cluster, `added`, `stopped`, or nothing for an unknown node.
state_of() { [ ! -e "$state/nodes/$1" ] || cat "$state/nodes/$1"; }

running_nodes() {
    for node in $(all_nodes); do
        [ "$(state_of "$node")" = stopped ] || echo "$node"
    done
}

all_nodes() { ls "$state/nodes"; }

prepare() {
    case $project in '' | *[!$letters${digits}_-]*)
        fail "COMPOSE_PROJECT_NAME: found '$project', expected lowercase letters, digits, dashes and underscores"
        ;;
    esac
    [ ! -d "$state" ] || return 0
    mkdir -p "$here/.growing"
    # The user ID in the containers is unknown, so anyone may write requests. The parent excludes other users of the host.
    mkdir -m 700 "$state" "$state/nodes"
    mkdir -m 777 "$state/requests"
    mkdir -m 755 "$state/replies"
    echo first >"$state/nodes/node1"
}

# An added node waits for more nodes than there can be, so that it never creates a second cluster.
render_nodes() {
    echo "services:"
    for node in $(running_nodes); do
        if [ "$(state_of "$node")" = first ]; then min_nodes=1; else min_nodes=$max_nodes; fi
        cat <<YAML
  $node:
    extends: {file: "\${GROWING_FILE}", service: node}
    scale: 1
    environment: {NODE_NAME: $node, MIN_NODES: $min_nodes}
    volumes: ["$node:/var/lib/postgresql"]
YAML
    done
    echo "volumes:"
    for node in $(running_nodes); do echo "  $node:"; done
}

compose() {
    render_nodes >"$state/nodes.yaml.$$" && mv "$state/nodes.yaml.$$" "$state/nodes.yaml" &&
        docker compose --project-name "$project" --file "$GROWING_FILE" --file "$state/nodes.yaml" "$@"
}

# The following three functions print the reason for a refusal. The output of Docker goes to the standard error.
add_node() {
    case $(state_of "$1") in
    stopped)
        echo "$1 still has data from before a rollback. Choose another name, or run compose/growing.sh delete $1."
        return 1
        ;;
    '')
        if [ "$(all_nodes | wc -l)" -ge $max_nodes ]; then
            echo "The limit is $max_nodes nodes, including those that a rollback has stopped."
            return 1
        fi
        echo added >"$state/nodes/$1" || return 1
        ;;
    esac
    compose up --detach --no-deps --no-build --no-recreate --pull never "$1" >&2
}

stop_node() {
    case $(state_of "$1") in '' | stopped) return 0 ;; esac
    if [ "$(running_nodes)" = "$1" ]; then
        echo "$1 is the last node."
        return 1
    fi
    compose rm --stop --force "$1" >&2 && echo stopped >"$state/nodes/$1"
}

remove_node() {
    [ -n "$(state_of "$1")" ] || return 0
    stop_node "$1" && docker volume rm --force "${project}_$1" >&2 && rm "$state/nodes/$1"
}

# The arguments come from a container. They are neither used nor printed before they have been validated.
carry_out() {
    if ! is_node_name "$2"; then
        echo "The name must have up to 20 lowercase letters, digits and dashes, begin with a letter and end with a digit."
        return 1
    fi
    case $1 in
    add) echo "add $2" >&2 && add_node "$2" ;;
    stop) echo "stop $2" >&2 && stop_node "$2" ;;
    remove) echo "remove $2" >&2 && remove_node "$2" ;;
    *) echo "The verb must be add, stop or remove." && return 1 ;;
    esac
}

# A request is the name of a file, ID.VERB.NAME. This script never opens, creates or deletes a file in requests/, so
# a symbolic link or a named pipe there has no effect.
serve_request() {
    id=${1%%.*}
    words=${1#*.}
    reply=$state/replies/$id
    if ! is_request_id "$id" || [ -e "$reply.result" ]; then return 0; fi
    : >"$reply.running"
    if reason=$(carry_out "${words%%.*}" "${words#*.}" </dev/null); then
        result=succeeded
    else
        result="failed: ${reason:-The output of compose/growing.sh serve on the Docker host shows the cause.}"
    fi
    echo "$result"
    echo "$result" >"$reply.running"
    chmod 644 "$reply.running"
    mv "$reply.running" "$reply.result"
}

forget_old_replies() {
    for reply in "$state"/replies/*.*; do
        id=${reply##*/}
        set -- "$state/requests/${id%%.*}".*
        [ "$1" != "$state/requests/${id%%.*}.*" ] || rm -f "$reply"
    done
}

serve() {
    if command -v flock >/dev/null; then
        exec 9>"$state/lock"
        flock --nonblock 9 || fail "another process is serving the project $project"
    fi
    echo "Waiting for requests of the project $project. Ctrl-C stops this script; the cluster keeps running."
    while [ -d "$state" ]; do
        for request in "$state"/requests/*.*.*; do serve_request "${request##*/}"; done
        forget_old_replies
        sleep 1 9>&-
    done
}

[ $# -gt 0 ] || fail "expected serve, delete NAME, destroy, or arguments for docker compose"
prepare
case $1 in
serve) serve ;;
delete)
    if ! is_node_name "${2:-}" || [ "$(state_of "$2")" != stopped ]; then
        fail "delete: found '${2:-}', expected a node that a rollback has stopped; to remove a running node, run tamada shrink"
    fi
    remove_node "$2"
    ;;
destroy)
    compose down --volumes --remove-orphans
    for node in $(all_nodes); do docker volume rm --force "${project}_$node" >/dev/null; done
    rm -rf "$state"
    ;;
*) compose "$@" ;;
esac
