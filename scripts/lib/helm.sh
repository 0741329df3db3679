# shellcheck shell=sh
# Provides Helm for the tests and the release of the chart. Requires conda.sh.

# Puts Helm on PATH, and fails if it cannot be installed.
find_helm() {
    PATH=$PATH:$root/.build/kubernetes-helm/bin
    has helm || install_from_conda_forge kubernetes-helm
    has helm
}

# The same for tests, which skip themselves without Helm. Requires result.sh.
provide_helm() { find_helm || note_skipped "the tests of the chart, because Helm is not installed"; }
