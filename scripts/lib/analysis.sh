# shellcheck shell=sh
# Runs Error Prone, NullAway and the Enforcer in the background. Requires maven.sh.
#
# Error Prone makes the compiler several times slower, and uses one core. It therefore compiles a second copy of the
# classes, in chaos-tests/target/analysis, while the other checks run.

analysis=

# The program must have been built, because two Maven processes must not download the same plugin at the same time.
start_analysis() {
    say "running Error Prone, NullAway and the Enforcer in the background"
    # The class of a deleted source must not satisfy the compiler.
    rm -rf "$root/chaos-tests/target/analysis"
    # Unlike a build, the analysis runs long enough for Java's optimizing compiler, and holds all sources in memory.
    (cd "$root" && mvn=$(maven_command) && JAVA_HOME=$java_home MAVEN_OPTS="-XX:TieredStopAtLevel=4 -Xms2g -Xmx3g ${MAVEN_OPTS:-}" \
        exec "$mvn" --batch-mode -Dstyle.color=never --fail-at-end test-compile -Panalysis \
        >"$root/.build/analysis.log" 2>&1 9>&-) &
    analysis=$!
}

# Waits for the analysis. If it has failed, this function prints its errors and fails too.
await_analysis() {
    say "waiting for the static analysis"
    analysis_code=0
    wait "$analysis" || analysis_code=$?
    analysis=
    [ "$analysis_code" = 0 ] || show_errors "$root/.build/analysis.log" || true
    return "$analysis_code"
}

stop_analysis() { [ -z "$analysis" ] || kill "$analysis" 2>/dev/null || true; }
