# shellcheck shell=sh
# Locations and helpers that every script uses. A script sets `root`, the checkout, and then reads this file with `.`.
# The scripts write only below .build and the target directories, except when they install something.

# A symbolic link to the current build, target/dist-STAMP.
dist=$root/target/dist

say() { printf '%s\n' "tamada: $*" >&2; }

# Usage: die EXIT_CODE MESSAGE...
die() {
    code=$1
    shift
    say "$*"
    exit "$code"
}

has() { command -v "$1" >/dev/null 2>&1; }

is_built() { [ -d "$dist/lib" ]; }

# Prints those of the given paths that exist in a Maven module, relative to the checkout: module_paths src/main pom.xml
# This is the only place that finds the modules. It reads them from the root POM.
module_paths() {
    sed -n 's|^ *<module>\(.*\)</module>.*|\1|p' "$root/pom.xml" | while read -r module; do
        for path; do
            if [ -e "$root/$module/$path" ]; then echo "$module/$path"; fi
        done
    done
}

# Replaces this shell with a command that runs only while a processor is idle. Where Linux schedules each session as a group
# (see "autogroup" in sched(7)), the scheduling policy has no effect on other sessions. The command therefore gets a session
# of its own, whose priority is lowered as well.
exec_when_idle() {
    exec setsid chrt --idle 0 sh -c '{ echo 19 >/proc/self/autogroup; } 2>/dev/null; exec "$@"' sh "$@"
}
