# shellcheck shell=sh
# Provides Helm for the tests of the chart. Requires result.sh and conda.sh.

# Puts Helm on PATH, where the tests look for it. If there is none, it notes that the tests of the chart are skipped.
provide_helm() {
    PATH=$PATH:$root/.build/kubernetes-helm/bin
    has helm || install_from_conda_forge kubernetes-helm
    has helm || note_skipped "the tests of the chart, because Helm is not installed"
}
