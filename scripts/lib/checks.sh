# shellcheck shell=sh
# The static checks. Requires dist.sh and result.sh.
#
# Error Prone makes the compiler about four times slower, and uses one core. It therefore compiles a second copy of the
# classes in the background, in each module's target/analysis, while the other core builds and tests the program.

# Starts Error Prone, NullAway and the Enforcer. The arguments go to Maven. The caller holds the lock.
start_analysis() {
    say "running the static analysis in the background"
    # Two Maven processes must not download the same file at the same time, so this fetches what both need first.
    compile compile -pl core -Dunchecked -Dmaven.main.skip "$@"
    # The low priority leaves the processor to the tests, which have timeouts.
    (cd "$root" && JAVA_HOME=$java_home exec nice mvn --batch-mode -Dstyle.color=never --fail-at-end \
        test-compile -Panalysis "$@" >"$root/.build/analysis.log" 2>&1 9>&-) &
    analysis=$!
    trap 'kill "$analysis" 2>/dev/null || true' EXIT
    trap 'exit 130' HUP INT TERM
}

# Runs the other checks, and then waits for the analysis. The arguments go to Maven.
finish_checks() {
    say "checking the shell scripts, the format and the dashboard"
    "$root/scripts/check-shell" || note_failed shellcheck
    maven_through without_advice --quiet --fail-at-end spotless:check "$@" || note_failed "the format check (run ./tamada fmt)"
    if has npm; then
        build "$@"
        "$root/dashboard/build" --verify --no-build 9>&- || note_failed "the dashboard check"
    else
        note_skipped "the dashboard check, because Node (npm) is not installed"
    fi
    say "waiting for the static analysis"
    if ! wait "$analysis"; then
        show_errors "$root/.build/analysis.log"
        note_failed "the static analysis"
    fi
    trap - EXIT
}
