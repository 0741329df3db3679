# shellcheck shell=sh
# Provides rclone, which is the S3 server of the backup tests. Requires result.sh and conda.sh.

own_rclone=$root/.build/rclone

# The command `rclone serve s3` was added in version 1.65, and Debian's rclone is older.
rclone_serves_s3() {
    "$1" version 2>/dev/null |
        awk -F '[v.]' 'NR == 1 { ok = $2 + 0 > 1 || ($2 + 0 == 1 && $3 + 0 >= 65) } END { exit !ok }'
}

# Puts a suitable rclone on PATH, where the tests look for it. If there is none, it notes that the S3 tests are skipped.
provide_rclone() {
    if rclone_serves_s3 rclone; then return 0; fi
    rclone_serves_s3 "$own_rclone/bin/rclone" || install_from_conda_forge rclone
    if rclone_serves_s3 "$own_rclone/bin/rclone"; then
        PATH=$own_rclone/bin:$PATH
    else
        note_skipped "the S3 tests, because rclone 1.65 or later is not installed"
    fi
}
