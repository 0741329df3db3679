# shellcheck shell=sh
# Provides several major versions of PostgreSQL for the tests of upgrades. Requires result.sh.

own_versions=$root/.build/postgresql

# Usage: provide_postgres_versions MAJOR...
# Exports a directory that contains VERSION/bin for each version. The agent finds the other versions next to its own.
# Installed packages are linked, and the rest comes from conda-forge. A test skips itself if a version is missing.
provide_postgres_versions() {
    mkdir -p "$own_versions"
    for major; do
        [ ! -x "$own_versions/$major/bin/pg_upgrade" ] || continue
        rm -rf "${own_versions:?}/$major"
        if [ -x "/usr/lib/postgresql/$major/bin/pg_upgrade" ]; then
            ln -s "/usr/lib/postgresql/$major" "$own_versions/$major"
        elif has micromamba; then
            say "installing PostgreSQL $major from conda-forge in .build/postgresql"
            micromamba create -y -p "$own_versions/$major" -c conda-forge "postgresql=$major" >"$own_versions.log" 2>&1 ||
                say "could not install PostgreSQL $major; see .build/postgresql.log"
        fi
        [ -x "$own_versions/$major/bin/pg_upgrade" ] ||
            note_skipped "the upgrade tests that need PostgreSQL $major, because it is not installed"
    done
    export TAMADA_TEST_POSTGRES_VERSIONS="$own_versions"
}
