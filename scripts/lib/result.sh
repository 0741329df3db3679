# shellcheck shell=sh
# The closing line of `./tamada test` and `./tamada check`, which names every part that failed or was skipped.

failed_parts=
notes=
# A test may run these scripts too, and must not write the result of its stage.
result_file=${TAMADA_RESULT_FILE:-}
unset TAMADA_RESULT_FILE

note_failed() { failed_parts="$failed_parts; FAILED: $*"; }

note() { notes="$notes; $*"; }

note_skipped() { note "skipped $*"; }

# Prints the closing line, which starts with the given text, and exits. .ci/run reads the line from the file that it names.
finish() {
    echo "$1$failed_parts$notes" | tee "${result_file:-/dev/null}"
    [ -z "$failed_parts" ] || exit 1
    exit 0
}
