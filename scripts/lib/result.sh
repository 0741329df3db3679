# shellcheck shell=sh
# The closing line of `./tamada test` and `./tamada check`, which names every part that failed or was skipped.

failed_parts=
skipped_parts=

note_failed() { failed_parts="$failed_parts; FAILED: $*"; }

note_skipped() { skipped_parts="$skipped_parts; skipped $*"; }

# Prints the closing line, which starts with the given text, and exits. .ci/run reads the line from the file.
finish() {
    mkdir -p "$root/.build"
    echo "$1$failed_parts$skipped_parts" | tee "$root/.build/result"
    [ -z "$failed_parts" ] || exit 1
    exit 0
}
