# shellcheck shell=sh
# Provides the other programs with which the tests of compatibility share a cluster. Requires result.sh. Each function adds
# to `options`, unless these already name a program.

# The newest tag of a release before this commit. The release that precedes all tags is known only by its commit.
last_release=$(git -C "$root" describe --tags --abbrev=0 --match 'v[0-9]*' HEAD^ 2>/dev/null) || last_release=4077f4a1
earlier_checkout=$root/.build/release-$last_release
patroni_version=4.1.4
own_patroni=$root/.build/patroni-$patroni_version

# Runs a command of ./tamada in a checkout of the last release. It fails in a clone that lacks the history.
in_last_release() {
    say "running ./tamada $1 for the release $last_release in ${earlier_checkout#"$root"/}"
    mkdir -p "$root/.build"
    {
        { [ -d "$earlier_checkout" ] || git clone --quiet --no-checkout "$root" "$earlier_checkout"; } &&
            git -C "$earlier_checkout" checkout --quiet --detach "$last_release" && "$earlier_checkout/tamada" "$1"
    } >"$earlier_checkout.log" 2>&1
}

note_no_last_release() {
    note_skipped "the tests with the last release, because it could not be built (see ${earlier_checkout#"$root"/}.log)"
}

provide_earlier_checkout() {
    case $options in *-Dtamada.checkout=*) return 0 ;; esac
    if in_last_release build; then options="$options -Dtamada.checkout=$earlier_checkout"; else note_no_last_release; fi
}

earlier_package() { find "$earlier_checkout/target/packages" -name 'tamada_*.deb' 2>/dev/null | grep .; }

provide_earlier_package() {
    case $options in *-Dtamada.earlier=*) return 0 ;; esac
    if earlier_package >/dev/null || in_last_release package; then
        options="$options -Dtamada.earlier=$(earlier_package)"
    else
        note_no_last_release
    fi
}

install_own_patroni() {
    [ ! -x "$own_patroni/bin/patroni" ] || return 0
    say "installing Patroni $patroni_version with pip in ${own_patroni#"$root"/}"
    mkdir -p "$root/.build"
    {
        /usr/bin/python3 -m venv --system-site-packages --without-pip "$own_patroni" &&
            pip --python "$own_patroni/bin/python" install --ignore-installed --no-deps "patroni==$patroni_version"
    } >"$own_patroni.log" 2>&1 || true
}

# Names the directory of Patroni's Python package, which a benchmark copies into its containers. PATRONI_SOURCES
# overrides it.
provide_patroni_sources() {
    [ -n "${PATRONI_SOURCES:-}" ] || install_own_patroni
    options="$options -Dtamada.patroni.sources=${PATRONI_SOURCES:-$(find "$own_patroni" -path '*/site-packages/patroni')}"
}

# Quorum commit requires Patroni 4. If the distribution has an older version, the newer one uses the libraries of that package.
provide_patroni_4() {
    case $options in *-Dtamada.patroni=*) return 0 ;; esac
    case $(patroni --version 2>/dev/null) in "patroni "[4-9].*) return 0 ;; esac
    install_own_patroni
    if [ -x "$own_patroni/bin/patroni" ]; then
        options="$options -Dtamada.patroni=$own_patroni/bin/patroni -Dtamada.patronictl=$own_patroni/bin/patronictl"
    else
        note_skipped "the tests with Patroni 4, because pip could not install it (see ${own_patroni#"$root"/}.log)"
    fi
}
