# shellcheck shell=sh
# The closing line of `./tamada test` and `./tamada check`, which names every part that failed or was skipped.

failed_parts=
skipped_parts=
# A test may run these scripts too, and must not write the result of its stage.
result_file=${TAMADA_RESULT_FILE:-}
unset TAMADA_RESULT_FILE

note_failed() { failed_parts="$failed_parts; FAILED: $*"; }

note_skipped() { skipped_parts="$skipped_parts; skipped $*"; }

# Prints the closing line, which starts with the given text, and exits. .ci/run reads the line from the file that it names.
finish() {
    echo "$1$failed_parts$skipped_parts" | tee "${result_file:-/dev/null}"
    [ -z "$failed_parts" ] || exit 1
    exit 0
}
