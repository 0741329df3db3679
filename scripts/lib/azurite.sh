# shellcheck shell=sh
# Provides Azurite, which is the Azure Blob Storage server of the backup tests. Requires result.sh.

own_azurite=$root/.build/azurite

# Puts azurite-blob on PATH, where the tests look for it. If there is none, it notes that the Azure tests are skipped.
provide_azurite() {
    if has azurite-blob; then return 0; fi
    if [ ! -x "$own_azurite/node_modules/.bin/azurite-blob" ] && has npm; then
        say "installing Azurite from npm in .build/azurite"
        mkdir -p "$own_azurite"
        npm install --prefix "$own_azurite" --ignore-scripts --no-audit --no-fund azurite@3.38.0 >"$own_azurite.log" 2>&1 ||
            say "could not install Azurite; see .build/azurite.log"
    fi
    if [ -x "$own_azurite/node_modules/.bin/azurite-blob" ]; then
        PATH=$PATH:$own_azurite/node_modules/.bin
    else
        note_skipped "the Azure tests, because Azurite is not installed"
    fi
}
