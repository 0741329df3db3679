# shellcheck shell=sh
# Finds a Java installation.

least_java=25
# A script that makes packages, an image or an installation sets this, because it needs jlink and the SBOM.
shipping=

# Tests whether users other than root can reach a file: every directory on its path must be searchable by all.
open_to_all() {
    # One call of stat checks the whole path, because each further process delays the start of an agent.
    place=$1
    set -- /
    while [ -n "$place" ]; do
        set -- "$@" "$place"
        case $place in */*) place=${place%/*} ;; *) place= ;; esac
    done
    modes=$(stat -c %A "$@") || return 1
    for mode in $modes; do
        case $mode in *[xt]) ;; *) return 1 ;; esac
    done
}

# Prints the major version of the Java in a directory. Java is started only if its `release` file does not tell.
java_version() {
    [ -x "$1/bin/java" ] || return 1
    version=$(sed -n 's/^JAVA_VERSION="\([0-9]*\).*/\1/p' "$1/release" 2>/dev/null) || version=
    [ -n "$version" ] || version=$("$1/bin/java" -version 2>&1 | sed -n '1s/.*"\([0-9]*\).*/\1/p')
    [ -n "$version" ] && printf '%s\n' "$version"
}

# Debian's JRE contains the compiler module, which is all that Maven needs. Only packaging needs the JDK, for jlink.
can_build() {
    [ -x "$1/bin/jlink" ] || { [ -z "$shipping" ] && grep -qsw jdk.compiler "$1/release"; }
}

# Sets java_home, or fails. With the argument `jdk`, the installation must be able to compile.
find_java() {
    need=${1:-jre}
    path_java=$(command -v java 2>/dev/null) && path_java=$(readlink -f "$path_java") && path_java=${path_java%/*/*}
    for java_home in "${JAVA_HOME:-}" "${path_java:-}" /usr/lib/jvm/* /opt/* /usr/java/* \
        "${HOME:-/nonexistent}"/.sdkman/candidates/java/current; do
        [ -d "$java_home" ] || continue
        [ "$need" = jre ] || can_build "$java_home" || continue
        [ "$need" = jdk ] || [ "$(id -u)" != 0 ] || open_to_all "$(readlink -f "$java_home")" || continue
        version=$(java_version "$java_home") || continue
        if [ "$version" -ge "$least_java" ] 2>/dev/null; then
            if [ -n "${JAVA_HOME:-}" ] && [ "$java_home" != "$JAVA_HOME" ]; then
                say "JAVA_HOME=$JAVA_HOME is no JDK $least_java or later, using $java_home"
            fi
            return 0
        fi
    done
    return 1
}

need_java() {
    find_java "$1" || die 1 "found no JDK $least_java or later (looked in JAVA_HOME, PATH," \
        "/usr/lib/jvm, /opt); get one from https://adoptium.net/ and set JAVA_HOME"
}
