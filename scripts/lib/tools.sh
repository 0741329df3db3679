# shellcheck shell=sh
# Finds the programs that the build, the demo and the tests need, and installs those that are missing.
# Requires java.sh.

least_postgres=13
# The tests of the installation put /usr, /etc and /run below a temporary directory.
system_root=${TAMADA_SYSTEM_ROOT:-}
# apt.sh unpacks Maven here.
own_maven=$root/.build/maven/usr/share/maven
if [ -d "$own_maven" ]; then PATH=$PATH:$own_maven/bin; fi

. "$root/scripts/lib/apt.sh"

has_postgres() {
    for server in "$system_root"/usr/lib/postgresql/*/bin/postgres "$system_root"/usr/pgsql-*/bin/postgres \
        "$(command -v postgres || true)"; do
        [ -x "$server" ] || continue
        major=$("$server" --version 2>/dev/null | sed -n '1s/[^0-9]*\([0-9]*\).*/\1/p')
        if [ "${major:-0}" -ge "$least_postgres" ]; then return 0; fi
    done
    return 1
}

is_installed() {
    case $1 in
    jdk) find_java jdk 2>/dev/null ;;
    maven) has mvn ;;
    postgresql) has_postgres ;;
    gcc) has gcc || has cc ;;
    # pip installs into /usr/local/bin or ~/.local/bin, which sudo and cron leave out of PATH.
    patroni) has patronictl || [ -x "$system_root/usr/local/bin/patronictl" ] || [ -x "${HOME:-}/.local/bin/patronictl" ] ;;
    rpm) has rpmbuild ;;
    postgis) find "$system_root/usr/share/postgresql" "$system_root"/usr/pgsql-* -name postgis.control 2>/dev/null | grep -q . ;;
    psycopg) "$system_root/usr/bin/python3" -c 'import psycopg' 2>/dev/null ;;
    *) has "$1" || [ -x "$system_root/usr/sbin/$1" ] ;;
    esac
}

# Prints those of the named tools that are not installed, each once.
missing_tools() {
    seen=
    for tool; do
        case "$seen " in *" $tool "*) continue ;; esac
        seen="$seen $tool"
        is_installed "$tool" || echo "$tool"
    done
}

how_to_get() {
    case $1 in
    jdk) echo "a JDK $least_java: https://adoptium.net/, then set JAVA_HOME" ;;
    maven) echo "Maven: https://maven.apache.org/download.cgi, or the package maven" ;;
    postgresql) echo "a PostgreSQL server $least_postgres or later: https://www.postgresql.org/download/" ;;
    etcd | etcdctl) echo "$1: https://etcd.io/docs/latest/install/, or the packages etcd-server and etcd-client" ;;
    haproxy) echo "HAProxy: the package haproxy" ;;
    gcc) echo "a C compiler: the package gcc" ;;
    rpm) echo "rpmbuild, which builds the .rpm: the package rpm or rpm-build" ;;
    patroni) echo "patronictl, for the compatibility tests: the package patroni" ;;
    qemu-*-static) echo "$1, which emulates an old processor: the package qemu-user-static" ;;
    apt-ftparchive | createrepo_c | rpmsign) echo "$1: the package $(apt_packages "$1")" ;;
    ip) echo "ip: the package iproute2" ;;
    psycopg) echo "psycopg 3, for the application of the journeys: the package python3-psycopg" ;;
    *) echo "$1: the package $1" ;;
    esac
}

# Installs the named tools if the machine has apt-get. Without arguments, it only cleans up after an interrupted run.
try_to_install() {
    has apt-get || return 0
    restore_after_interrupted_run
    [ $# = 0 ] || apt_install "$@"
}

# Installs the build tools and the named tools.
require_tools() { require_programs jdk maven gcc "$@"; }

# Installs the named tools. If any is still missing afterwards, it says how to get it and exits.
require_programs() {
    # shellcheck disable=SC2046 # This is a list of words.
    try_to_install $(missing_tools "$@")
    missing=$(missing_tools "$@")
    [ -n "$missing" ] || return 0
    say "missing on this machine:"
    for tool in $missing; do printf '  %s\n' "$(how_to_get "$tool")" >&2; done
    if has apt-get && wanted=$(for tool in $missing; do apt_packages "$tool"; done | xargs) && [ -n "$wanted" ]; then
        say "this distribution has: sudo apt-get install --no-install-recommends $wanted"
    fi
    exit 1
}
