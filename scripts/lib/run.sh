# shellcheck shell=sh
# Starts the program that was built. Requires java.sh.

# Succeeds if the arguments run an agent. The subcommands of `node` do not.
is_service() {
    case $1+${2:--} in agent+* | node+-* | patroni+[!-]*) ;; *) return 1 ;; esac
}

# Replaces this shell with Java. It uses the directory behind the link target/dist, so that a later build does not
# take files away from a running agent.
run() {
    real=$(readlink -f "$dist")
    build_name=${real##*/}
    if is_service "$@" && [ "$(id -u)" = 0 ] && ! open_to_all "$real"; then use_readable_copy; fi
    # Two arenas are enough for glibc. Further arenas grow over time and are never released.
    export MALLOC_ARENA_MAX="${MALLOC_ARENA_MAX:-2}"
    # Java encodes file names as the locale says, so it needs a UTF-8 locale. It restores the user's locale for
    # PostgreSQL and for scripts.
    if [ "$(locale charmap 2>/dev/null)" != UTF-8 ]; then
        export TAMADA_LC_ALL="${LC_ALL:-}" LC_ALL=C.UTF-8
    fi
    for jar in "$real"/lib/tamada-cli-*.jar; do :; done
    aot=$real/commands.aot
    if is_service "$@" || [ ! -r "$aot" ]; then aot=$real/tamada.aot; fi
    set -- "-Dtamada.launcher=$root/tamada" "-Dtamada.build=$build_name" -cp "$jar" io.tamada.cli.Main "$@"
    if [ -r "$aot" ]; then set -- "-XX:AOTCache=$aot" "$@"; fi
    # If standard input is closed, Java opens one of its own files as descriptor 0, and a prompt would read that file.
    { true 3<&0; } 2>/dev/null || exec </dev/null
    exec "$java_home/bin/java" "@$real/jvm.options" "$@"
}

# An agent that root starts switches to the owner of the data directory, who cannot read a checkout below /root.
# Such an agent runs from a copy of the build. The three newest copies are kept.
use_readable_copy() {
    cache=/var/cache/tamada
    copy=$cache/$(basename "$real")
    [ -e "$real/tamada.aot" ] || copy=$copy-untrained
    if [ ! -d "$copy" ]; then
        (umask 022 && mkdir -p "$cache" && cp -Rp "$real" "$copy.$$") ||
            die 1 "cannot copy the program to $cache; run chmod o+x on the directories above $real"
        mv -T "$copy.$$" "$copy" 2>/dev/null || rm -rf "$copy.$$"
        # shellcheck disable=SC2012 # The names contain only digits and hyphens.
        ls -dt "$cache"/dist-* | tail -n +4 | xargs -r rm -rf
    fi
    real=$copy
}

# Exits with the code of the command if the command can be answered without starting Java.
try_without_java() {
    real=$(readlink -f "$dist")
    [ -x "$real/libexec/tamada-client" ] || return 0
    for jar in "$real"/lib/tamada-cli-*.jar; do version=${jar##*/tamada-cli-}; done
    code=0
    "$real/libexec/tamada-client" "${version%.jar}" "${real##*/}" "$@" || code=$?
    [ $code -gt 2 ] || exit $code
}

run_built() {
    is_built || die 2 "nothing is built yet, run ./tamada build first (in $root)"
    is_service "$@" || try_without_java "$@"
    need_java jre
    run "$@"
}
