# shellcheck shell=sh
# Provides several major versions of PostgreSQL for the tests of upgrades. Requires result.sh.

own_versions=$root/.build/postgresql

has_pg_upgrade() { [ -x "$1/bin/pg_upgrade" ]; }

# Usage: provide_postgres_versions MAJOR...
# Exports a directory that contains VERSION/bin for each version. The agent finds the other versions next to its own.
# A test skips itself if a version is missing.
#
# All versions come from one source: the installed packages if they are complete, and otherwise conda-forge. A minor
# release can write catalog entries that earlier minor releases of a later major version reject, and two sources do not
# publish a minor release on the same day.
provide_postgres_versions() {
    mkdir -p "$own_versions"
    origin=packages
    for major; do
        if ! has_pg_upgrade "/usr/lib/postgresql/$major" && has micromamba; then origin=conda; fi
    done
    for major; do
        if [ $origin = packages ]; then
            if has_pg_upgrade "/usr/lib/postgresql/$major"; then
                rm -rf "${own_versions:?}/$major"
                ln -s "/usr/lib/postgresql/$major" "$own_versions/$major"
            fi
        elif [ -L "$own_versions/$major" ] || ! has_pg_upgrade "$own_versions/$major"; then
            rm -rf "${own_versions:?}/$major"
            say "installing PostgreSQL $major from conda-forge in .build/postgresql"
            # The builds of old versions need the time zones, but do not depend on them.
            micromamba create -y -p "$own_versions/$major" -c conda-forge "postgresql=$major" tzdata >"$own_versions.log" 2>&1 ||
                say "could not install PostgreSQL $major; see .build/postgresql.log"
        fi
        has_pg_upgrade "$own_versions/$major" ||
            note_skipped "the upgrade tests that need PostgreSQL $major, because it is not installed"
    done
    export TAMADA_TEST_POSTGRES_VERSIONS="$own_versions"
}
