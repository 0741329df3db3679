# shellcheck shell=sh
# Installs missing tools with apt-get. This file is a part of tools.sh.
#
# The machine may run a production database, so an installation leaves its services as they are:
# - A temporary policy-rc.d (see invoke-rc.d(8)) prevents packages from starting, stopping or restarting a service.
# - No package is removed, and no PostgreSQL cluster is created.
# - No unit is stopped. A unit is disabled only if systemd did not know it before the installation.

policy=$system_root/usr/sbin/policy-rc.d
saved_policy=$policy.before-tamada
policy_marker='# Temporary file of the Tamada launcher. Its next run removes it.'
no_cluster=$system_root/etc/postgresql-common/createcluster.d/tamada-no-cluster.conf
# The signals that terminate a shell and can be caught.
fatal_signals='HUP INT QUIT ABRT USR1 USR2 PIPE ALRM TERM XCPU XFSZ VTALRM PROF IO PWR'

# Runs a command as root, if that is possible without a password prompt.
as_root() {
    if [ "$(id -u)" = 0 ]; then "$@"; else sudo -n "$@"; fi
}

# Prints the Debian packages that provide one missing program, if this distribution has them.
apt_packages() {
    case $1 in
    jdk)
        if [ -n "$shipping" ]; then kind=jdk; else kind=jre; fi
        apt-cache search --names-only "^openjdk-$least_java-$kind-headless\$" | cut -d' ' -f1
        ;;
    postgresql)
        apt-cache search --names-only '^postgresql-[0-9]+$' | sed 's/ .*//; s/.*-//' | sort -n | tail -n 1 |
            while read -r major; do
                if [ "$major" -ge "$least_postgres" ]; then echo "postgresql-$major"; fi
            done
        ;;
    etcd) apt-cache search --names-only '^etcd-server$' | cut -d' ' -f1 ;;
    postgis) apt_packages postgresql | sed 's/$/-postgis-3/' ;;
    etcdctl) echo etcd-client ;;
    gcc) echo gcc libc6-dev ;;
    ip) echo iproute2 ;;
    apt-ftparchive) echo apt-utils ;;
    createrepo_c) echo createrepo-c ;;
    rpmsign) echo rpm ;;
    psycopg) echo python3-psycopg ;;
    qemu-*-static) echo qemu-user-static ;;
    *) echo "$1" ;;
    esac
}

# The package maven is a script with links to its libraries, and it depends on a second, older Java. Therefore only the
# libraries are installed, and the script is unpacked into this checkout.
unpack_maven() {
    mkdir -p "$root/.build/maven" && cd "$root/.build/maven" && apt-get download maven && dpkg-deb --extract maven_*.deb . &&
        ln -sfn /usr/share/java usr/share/java && ln -sfnr etc/maven "$own_maven/conf" &&
        ln -sfr etc/maven/m2.conf "$own_maven/bin/m2.conf"
}

# --- policy-rc.d -------------------------------------------------------------------------------

exists() { [ -e "$1" ] || [ -L "$1" ]; }

# Earlier releases wrote the policy without the marker. Container images have a policy with that same text, so such a
# file belongs to the launcher only if another of its files exists as well.
policy_is_temporary() {
    [ -f "$policy" ] && [ ! -L "$policy" ] || return 1
    if grep -qsxF "$policy_marker" "$policy"; then return 0; fi
    { exists "$no_cluster" || exists "$saved_policy"; } && [ "$(cat "$policy")" = "$(printf '#!/bin/sh\nexit 101')" ]
}

needs_restoring() {
    policy_is_temporary || exists "$no_cluster" || { exists "$saved_policy" && ! exists "$policy"; }
}

# Each step leaves a state that restore_policy can undo, even after SIGKILL or a power failure.
block_services() {
    printf '#!/bin/sh\n%s\nexit 101\n' "$policy_marker" | as_root tee "$policy.tamada-new" >/dev/null
    as_root chmod 755 "$policy.tamada-new"
    if exists "$policy"; then as_root mv --backup=numbered "$policy" "$saved_policy"; fi
    as_root mv "$policy.tamada-new" "$policy"
    as_root mkdir -p "$(dirname "$no_cluster")"
    echo 'create_main_cluster = false' | as_root tee "$no_cluster" >/dev/null
}

# A policy that the administrator has written since an interrupted run is kept.
restore_policy() {
    if exists "$saved_policy" && { policy_is_temporary || ! exists "$policy"; }; then
        as_root mv -f "$saved_policy" "$policy"
    elif policy_is_temporary; then
        as_root rm -f "$policy"
    fi
    as_root rm -f "$no_cluster" "$policy.tamada-new"
}

# Keeps one launcher from restoring the policy while another one is still installing.
lock_policy() {
    exec 8<"$(dirname "$policy")"
    flock 8
}

unlock_policy() { exec 8<&-; }

restore_after_interrupted_run() {
    needs_restoring || return 0
    if ! as_root true 2>/dev/null; then
        say "an interrupted installation has left $policy, which prevents packages from starting their services;" \
            "run this command as root once to restore the file"
        return 0
    fi
    lock_policy
    if needs_restoring; then
        restore_policy
        say "restored $policy after an interrupted installation"
    fi
    unlock_policy
}

# --- Installing --------------------------------------------------------------------------------

# Prints the units of these programs that systemd does not know yet. A unit whose state cannot be read counts as known.
absent_units() {
    [ -d "$system_root/run/systemd/system" ] || return 0
    for tool; do
        case $tool in etcd | haproxy | postgresql | patroni | prometheus | pgbouncer)
            state=$(systemctl show --value --property LoadState "$tool.service" 2>/dev/null) || state=
            if [ "$state" = not-found ]; then echo "$tool.service"; fi
            ;;
        esac
    done
}

# Asks for confirmation at a terminal. Without a terminal, as in CI, the answer is yes.
confirm_installation() {
    [ -t 0 ] || return 0
    question="tamada: missing on this machine: $*. Install with apt-get, as root? [y/N] "
    if [ -t 2 ]; then printf '%s' "$question" >&2; else printf '%s' "$question" >/dev/tty; fi
    read -r answer || answer=
    case $answer in [yY] | [yY][eE][sS]) ;; *) return 1 ;; esac
}

# shellcheck disable=SC2086 # These are lists of words.
finish_installation() {
    trap '' $fatal_signals
    trap - EXIT
    restore_policy
    for unit in $new_units; do as_root systemctl --quiet disable "$unit" 2>/dev/null || true; done
    unlock_policy
    trap - $fatal_signals
}

# Installs the named programs. The caller checks afterwards which of them are still missing.
# shellcheck disable=SC2086 # These are lists of words.
apt_install() {
    as_root true 2>/dev/null && confirm_installation "$@" || return 0
    say "installing what is missing: $*"
    as_root apt-get -qq update || say "apt-get update failed; continuing with the existing package lists"
    wanted=
    for tool; do
        if [ "$tool" = maven ] && (unpack_maven) >/dev/null 2>&1; then
            PATH=$PATH:$own_maven/bin
            wanted="$wanted $(LC_ALL=C apt-cache depends maven | sed -n 's/^ *Depends: \(lib.*\)/\1/p' | tr '\n' ' ')"
        else
            wanted="$wanted $(apt_packages "$tool" | tr '\n' ' ')"
        fi
    done
    case $wanted in *[!\ ]*) ;; *) return 0 ;; esac
    lock_policy
    restore_policy
    new_units=$(absent_units "$@")
    trap finish_installation EXIT
    trap 'exit 130' $fatal_signals
    block_services
    # needrestart does not consult policy-rc.d, and would restart every service whose libraries were upgraded.
    # The filter ignores signals, so that the policy stays in place until dpkg has closed its output.
    (
        unlock_policy
        as_root env DEBIAN_FRONTEND=noninteractive NEEDRESTART_SUSPEND=1 NEEDRESTART_MODE=l LC_ALL=C \
            apt-get -q -y --no-install-recommends --no-remove install $wanted 2>&1
    ) | (
        unlock_policy
        trap '' $fatal_signals
        exec sed -unE 's/^(Need to get|Fetched|E:|dpkg:|Setting up (openjdk|postgresql-[0-9]|etcd|haproxy|gcc ))/tamada:   &/p' >&2
    )
    finish_installation
}
