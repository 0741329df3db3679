# shellcheck shell=sh
# Runs the component tests. Requires surefire.sh.
#
# The tests of the modules often wait for servers. The simulations use only virtual time, so they can run meanwhile, whenever a
# processor is idle.

simulations=

# Prints a pattern of Surefire for each named package of chaos-tests: chaos_patterns PREFIX PACKAGE...
chaos_patterns() {
    prefix=$1
    shift
    for package; do printf ',%sio/tamada/chaos/%s/**/*Test' "$prefix" "$package"; done
}

start_simulations() {
    (cd "$root" && export JAVA_HOME="$java_home" && mvn=$(maven_command) &&
        exec_when_idle "$mvn" --batch-mode -Dstyle.color=never --quiet test -Dunchecked "$@") \
        >"$root/.build/simulations.log" 2>&1 9>&- &
    simulations=$!
}

# The simulations have their own session, so a signal from the terminal does not reach them.
stop_simulations() { [ -z "$simulations" ] || kill -TERM "-$simulations" 2>/dev/null || true; }

# Takes the arguments of `mvn test` that all component tests have in common.
test_components() {
    # A selection of the caller replaces the patterns below, so one run is enough.
    case " $* " in *" -Dtest="*)
        maven_test "$@"
        return
        ;;
    esac
    simulated='membership regions simulation'
    # shellcheck disable=SC2086 # This is a list of words.
    simulated_tests=$(chaos_patterns '' $simulated) excluded=$(chaos_patterns ! cluster containers faults journeys $simulated)
    # This run also compiles every module and downloads the plugins, which two Maven processes must not do at the same time.
    maven_test "-Dtest=io/tamada/chaos/**/*Test$excluded" "$@" || return 1

    trap stop_simulations EXIT
    trap 'exit 130' HUP INT TERM
    start_simulations "-Dtest=${simulated_tests#,}" -Pcompiled "$@"
    components_code=0
    maven_test '-Dtest=**/*Test,!io/tamada/chaos/**/*' -Pcompiled "$@" || components_code=1
    say "waiting for the simulations"
    wait "$simulations" || components_code=1
    simulations=
    without_advice <"$root/.build/simulations.log"
    return "$components_code"
}
