# shellcheck shell=sh
# Runs Maven in this checkout.

. "$root/scripts/lib/java.sh"
. "$root/scripts/lib/tools.sh"

need_maven() {
    need_java jdk
    has mvn || die 1 "found no Maven (mvn), which building needs; $(how_to_get maven)"
    # Maven would silently ignore a new module that the root POM does not list.
    listed=$(module_paths pom.xml)
    for pom in "$root"/*/pom.xml "$root"/features/*/pom.xml; do
        pom=${pom#"$root"/}
        [ ! -f "$root/$pom" ] || echo "$listed" | grep -qxF "$pom" ||
            die 2 "found $pom, but the root pom.xml does not list it; add <module>${pom%/*}</module> there"
    done
}

# Only one script at a time builds or tests in this checkout. Calls of lock and unlock may be nested.
lock_depth=0

lock() {
    lock_depth=$((lock_depth + 1))
    [ "$lock_depth" = 1 ] || return 0
    mkdir -p "$root/.build" || die 1 "cannot write in $root, which building needs"
    exec 9>"$root/.build/lock"
    flock 9
}

unlock() {
    lock_depth=$((lock_depth - 1))
    [ "$lock_depth" -gt 0 ] || exec 9>&-
}

maven_release=3.10.3

# Prints the Maven command to use. The build requires Maven 3.10, and distributions provide an older one. That one
# downloads the required release once, through the mirrors that the user has configured for Maven.
maven_command() {
    downloaded=$root/.build/apache-maven-$maven_release
    if [ ! -x "$downloaded/bin/mvn" ]; then
        case $(cd / && JAVA_HOME=$java_home mvn --batch-mode --version 2>/dev/null) in
        *"Apache Maven 3."[0-9].*) download_maven "$downloaded" ;;
        *) echo mvn && return ;;
        esac
    fi
    echo "$downloaded/bin/mvn"
}

download_maven() {
    say "downloading Maven $maven_release into .build, because the installed Maven is older than 3.10"
    mkdir -p "$root/.build"
    unpacked=$(mktemp -d "$root/.build/maven.XXXXXX")
    # Outside the checkout, Maven does not read a POM that may be too new for it.
    (cd / && JAVA_HOME=$java_home MAVEN_OPTS="--sun-misc-unsafe-memory-access=allow ${MAVEN_OPTS:-}" \
        mvn --batch-mode --quiet --strict-checksums \
        org.apache.maven.plugins:maven-dependency-plugin:3.11.0:unpack \
        "-Dartifact=org.apache.maven:apache-maven:$maven_release:tar.gz:bin" \
        "-DoutputDirectory=$unpacked" "-DmarkersDirectory=$unpacked") >&2 9>&- || true
    # Another script may have finished the same download in the meantime.
    mv -T "$unpacked/apache-maven-$maven_release" "$1" 2>/dev/null || true
    rm -rf "$unpacked"
    [ -x "$1/bin/mvn" ] || die 1 "Maven $maven_release could not be downloaded, see above; install it from https://maven.apache.org/download.cgi"
}

# Each module loads the annotation processors again, so .mvn/jvm.config turns Java's optimizing compiler off.
maven() {
    (cd "$root" && mvn=$(maven_command) &&
        JAVA_HOME=$java_home exec "$mvn" --batch-mode --no-transfer-progress -Dstyle.color=never "$@" 9>&-)
}

# Runs Maven with its output piped through a filter, and returns Maven's success: maven_through FILTER ARGUMENT...
maven_through() {
    filter=$1
    shift
    # The static checks and the tests may run at the same time, so each script has its own file.
    succeeded=$root/.build/succeeded.$$
    rm -f "$succeeded"
    { maven "$@" 2>&1 && : >"$succeeded"; } | "$filter"
    rm "$succeeded" 2>/dev/null
}

# A filter that removes Maven's advice about its own options from an error report.
without_advice() {
    sed -u "/^\[ERROR\] *\$/d; /^\[ERROR\] \[Help 1\]/d; s/ -> \[Help 1\]//; s/$(printf '\033')\[0m//g
        /To see the full stack\|Re-run Maven\|For more information\|After correcting the\|mvn <args>/d"
}

# A filter that writes the output to the build log, and shows only the name of each module.
show_progress() {
    tee "$root/.build/build.log" | sed -un 's/.*Building \(Tamada :: \)\?\(.*\) [0-9][^ ]* *\(\[[0-9]*\/[0-9]*\]\)/tamada:   \3 \2/p' >&2
}

show_errors() { grep -v '^\[INFO\]' "$1" | without_advice >&2; }

# Runs Maven, shows its progress, and exits with its errors if it fails.
compile() {
    if maven_through show_progress "$@"; then return 0; fi
    show_errors "$root/.build/build.log"
    die 1 "the build failed, see above; the full output is in .build/build.log"
}
