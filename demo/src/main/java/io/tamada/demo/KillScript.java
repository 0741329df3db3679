package io.tamada.demo;

import java.nio.file.Path;

/// The shell script that kills a node as a power failure would.
///
/// Each PostgreSQL process has its own process group, and a busy one survives its postmaster, so
/// neither `kill -9 PID` nor a signal to a process group is sufficient. The script finds the
/// processes of a node by their working directory, which is inside the node's directory.
record KillScript(Path directory) {

    /// Returns the command that runs the script from another shell.
    String usage() {
        return "sh " + directory.resolve("kill") + " leader";
    }

    String render() {
        return """
        #!/bin/sh
        # Kills a node of this demo as a power failure would: sends SIGKILL to its agent and to all
        # of its PostgreSQL processes until none is left. Usage: sh kill leader|node1|node2|...
        dir=%s
        node=${1:?leader, node1, node2, ...}
        [ "$node" = leader ] && node=$(cat "$dir/leader")
        if [ ! -f "$dir/$node.yml" ]; then
            echo "no such node: $node" >&2
            exit 2
        fi
        # Running readlink for every process would take seconds, and slow down the failover.
        locate() {
            if cd -P "$1/cwd"; then
                place=$PWD
                case $place in /proc/*) ;; /*) return 0 ;; esac
            fi
            place=$(readlink "$1/cwd")
        }
        list() {
            for process in /proc/[0-9]*; do
                if locate "$process" 2>/dev/null; then
                    case $place in "$dir/$node" | "$dir/$node"/*) ;; *) continue ;; esac
                else
                    # The kernel hides the working directory of an agent that has changed its user.
                    # A command such as `tamada -c node1.yml shrink` is not part of the node.
                    case " $(tr '\\0' ' ' <"$process/cmdline") " in
                        *" -c $dir/$node.yml "* | *" --config-file $dir/$node.yml "*) continue ;;
                        *" $dir/$node.yml "*) ;;
                        *) printf ' -' && continue ;;
                    esac
                fi 2>/dev/null
                # Skip shells, because a user may be inspecting the node's directory.
                read -r name 2>/dev/null <"$process/comm" || continue
                case $name in *sh) continue ;; esac
                printf ' %%s' "${process#/proc/}"
            done
        }
        if [ "${2:-}" = list ]; then
            list
            exit 0
        fi
        # In a container, even root cannot see the working directory of other users' processes (-).
        as_owner() {
            [ "$(id -u)" = 0 ] || return 0
            setpriv --reuid="$(stat -c %%u "$dir")" --regid="$(stat -c %%g "$dir")" --clear-groups \
                sh "$dir/kill" "$node" list
        }
        round=0
        while [ $round -lt 50 ]; do
            victims=$(list)
            case $victims in *-*) victims=$(echo $victims $(as_owner) | tr -d -) ;; esac
            victims=$(echo $victims)
            if [ -z "$victims" ]; then
                exit 0
            fi
            kill -9 $victims 2>/dev/null
            round=$((round + 1))
        done
        echo "still running: $victims" >&2
        exit 1
        """
                .formatted(directory);
    }
}
