# shellcheck shell=sh
# Runs a selection of the JUnit tests and counts the results. Requires maven.sh and result.sh.

dashboard_test_tools="postgresql etcd etcdctl haproxy pgbouncer chromium npm"
lab_tools="ip psycopg curl"
journey_tools="postgresql etcd etcdctl haproxy pgbouncer pgbackrest patroni $lab_tools"

print_reports() {
    for reports in $(module_paths target/surefire-reports); do
        find "$root/$reports" -name 'TEST-*.xml' -exec cat {} +
    done
}

# Prints the totals of Surefire's reports. It fails if a test failed or if none ran.
count_tests() {
    print_reports | awk '
        function number(name, m) {
            if (match($0, " " name "=\"[0-9]+\"") == 0) return 0
            m = substr($0, RSTART, RLENGTH); gsub(/[^0-9]/, "", m); return m + 0
        }
        /<testsuite / { open = 1 }
        open { line = line " " $0; if (/>/) { $0 = line; line = ""; open = 0
            tests += number("tests"); failed += number("failures") + number("errors"); skipped += number("skipped") } }
        END {
            printf "%d passed, %d failed, %d skipped\n", tests - failed - skipped, failed, skipped
            exit (failed > 0 || tests - skipped <= 0)
        }'
}

# Prints the test classes that took longest, if they took at least ten seconds.
print_slowest() {
    print_reports | sed -n 's/.*<testsuite\b.* name="[^"]*\.\([^".]*\)" time="\([0-9]*\).*/\2 \1/p' | sort -rn |
        awk 'NR <= 10 && $1 >= 10 { if (NR == 1) print "The slowest test classes:"; printf "%5d s  %s\n", $1, $2 }'
}

# Prints the option that puts the files of the tests into memory, or nothing if /dev/shm is too small or forbids programs.
memory_storage() {
    [ "$(df -Pk /dev/shm 2>/dev/null | awk 'NR == 2 { print $4 }')" -ge 4194304 ] 2>/dev/null || return 0
    if ! grep -q '^[^ ]* /dev/shm [^ ]* [^ ]*noexec' /proc/mounts; then echo -Dtests.directory=/dev/shm; fi
}

maven_test() { maven_through without_advice test -Dunchecked "$@"; }

# Runs `mvn test` with the given arguments, and sets `totals`.
run_tests() { report_on maven_test "$@"; }

# Runs a command that runs tests, reports their result, and sets `totals`.
report_on() {
    need_maven
    lock
    for reports in $(module_paths target/surefire-reports); do rm -rf "${root:?}/$reports"; done
    if ! "$@"; then
        totals=$(count_tests) || true
        note_failed "the tests, see above"
    elif ! totals=$(count_tests); then
        case $totals in
        *", 0 failed,"*) note_failed "no test has run: none has this name, or all were skipped" ;;
        *) note_failed "the tests, see above" ;;
        esac
    fi
    # Maven's output may end in the middle of a line.
    echo
    print_slowest
    unlock
}

# Prints the tools that a test class needs, judging by its path and by the fixtures that it names.
tools_of_test() {
    case $1 in features/backup/* | chaos-tests/*/cluster/backup/*) echo pgbackrest ;; esac
    if grep -qwE 'LabApplication|LabJourney' "$root/$1"; then echo "$lab_tools"; fi
    case $1 in
    chaos-tests/*/journeys/*) echo "$journey_tools" ;;
    chaos-tests/*/cluster/* | chaos-tests/*/faults/*)
        echo postgresql etcd etcdctl haproxy
        if grep -qE 'patronictl|\.patroni\(' "$root/$1"; then echo patroni; fi
        if grep -qwE 'PooledClients|pooling' "$root/$1"; then echo pgbouncer; fi
        if grep -qw TestPrometheus "$root/$1"; then echo prometheus curl; fi
        ;;
    */DashboardTest.java) echo "$dashboard_test_tools" ;;
    chaos-tests/*) ;;
    *)
        if grep -qwE 'TestInstance|TestPrimary|GuardedNode' "$root/$1"; then echo postgresql; fi
        if grep -qwE 'EtcdServer|TestMember' "$root/$1"; then echo etcd etcdctl; fi
        if grep -qwE 'HaproxyBinary|HaproxyProcess' "$root/$1"; then echo haproxy; fi
        ;;
    esac
}

# Takes arguments of the form CLASS or CLASS#METHOD, and sets `modules`, `tools`, `needs_s3` and `needs_versions` for
# those tests.
locate_tests() {
    modules=''
    tools=''
    needs_s3=''
    needs_versions=''
    for name; do
        class=${name%%#*}
        file=$(for tests in $(module_paths src/test); do (cd "$root" && find "$tests" -name "$class.java"); done | head -n 1)
        [ -n "$file" ] || die 2 "test: found no test class '$class'; expected the name of a file below a module's src/test"
        modules=${modules:+$modules,}${file%%/src/*}
        tools="$tools $(tools_of_test "$file")"
        case $file in chaos-tests/*) if grep -q S3 "$root/$file"; then needs_s3=yes; fi ;; esac
        case $file in chaos-tests/*) if grep -q "TestBinaries.ofVersion" "$root/$file"; then needs_versions=yes; fi ;; esac
    done
}
