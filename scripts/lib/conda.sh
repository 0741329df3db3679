# shellcheck shell=sh
# Installs programs that Debian does not have.

# Installs a package in .build/PACKAGE, if the machine has micromamba.
install_from_conda_forge() {
    has micromamba || return 0
    say "installing $1 from conda-forge in .build/$1"
    mkdir -p "$root/.build"
    rm -rf "$root/.build/$1"
    micromamba create -y -p "$root/.build/$1" -c conda-forge "$1" >"$root/.build/$1.log" 2>&1 ||
        say "could not install $1; see .build/$1.log"
}
