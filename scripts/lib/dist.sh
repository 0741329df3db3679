# shellcheck shell=sh
# Builds target/dist, the directory from which the launcher runs the program.

. "$root/scripts/lib/maven.sh"

checksum() { find "$@" -type f -print0 | LC_ALL=C sort -z | xargs -0 cksum | cksum; }

# Prints a checksum of everything that a build depends on: the build files, the given paths of each module, the location
# of the checkout, the JDK, and whether etcd is available for training the AOT cache.
stamp() {
    (
        cd "$root" || exit
        # shellcheck disable=SC2046 # The paths of the modules contain no spaces.
        checksum pom.xml .mvn docker/jvm.options scripts/lib/dist.sh packaging/train packaging/rehearse \
            $(module_paths pom.xml "$@")
        pwd
        cat "$java_home/release" 2>/dev/null || true
        if has etcd; then echo etcd; fi
    ) | cksum | tr ' ' '-'
}

dist_has_stamp() { [ "$(readlink "$dist" 2>/dev/null)" = "dist-$1" ] && is_built; }

# Builds the program if its sources have changed, without static analysis and without its AOT cache. The arguments go to Maven.
build_untrained() {
    need_maven
    now=$(stamp src/main)
    if dist_has_stamp "$now" && { [ -z "$shipping" ] || [ -e "$dist/sbom.json" ]; }; then return 0; fi
    lock
    if ! dist_has_stamp "$now"; then
        say "building"
        rm -rf "$root/cli/target/stage"
        package_program "$@"
        assemble "$now"
    fi
    if [ -n "$shipping" ] && [ ! -e "$dist/sbom.json" ]; then
        package_program "$@"
        install -m 644 "$root/cli/target/stage/sbom.json" "$dist"
    fi
    unlock
}

is_trained() { [ "$(cat "$root/.build/trained" 2>/dev/null)" = "$now" ]; }

# The same with the AOT cache. A training that has failed is not repeated for the same build.
build() {
    build_untrained "$@"
    if is_trained; then return 0; fi
    lock
    is_trained || train "$(readlink -f "$dist")"
    echo "$now" >"$root/.build/trained"
    unlock
}

# Only what is shipped needs the SBOM, whose Maven plugin is a large download.
package_program() { compile package --threads 2 -pl jdbc,cli -am -Dmaven.test.skip=true -Dunchecked ${shipping:+-Psbom} "$@"; }

# Copies Maven's output to target/dist-STAMP and switches the link to it atomically. The previous build is kept,
# because an agent may still be running from it.
assemble() {
    target=$dist-$1
    rm -rf "$target" "$root/.build/trained"
    mkdir -p "$root/target"
    cp -R "$root/cli/target/stage" "$target"
    cp "$root/docker/jvm.options" "$target/jvm.options"
    chmod -R a+rX "$target"
    previous=$(readlink "$dist" 2>/dev/null || true)
    ln -sfn "dist-$1" "$dist.new"
    mv -T "$dist.new" "$dist"
    for old in "$dist"-*; do
        case $old in "$target" | "$root/target/$previous") ;; *) rm -rf "$old" ;; esac
    done
}

# Writes the AOT cache of the program in the given directory.
train() {
    say "running an agent once, for a faster start"
    "$root/packaging/train" "$1" "$java_home/bin/java" >"$root/.build/train.log" 2>&1 9>&- ||
        say "the agent will start more slowly, because the AOT cache could not be created; see .build/train.log"
}
