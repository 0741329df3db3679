#!/bin/sh
# Takes a backup before the release is uninstalled. A scheduled backup or the test of a backup may have to finish first.
set -eu

tamada node --client
for attempt in 1 2 3 4 5 6; do
    [ $attempt = 1 ] || sleep 15
    if tamada backup create --full --note "helm uninstall"; then exit 0; fi
done
echo "The final backup has failed, so the release stays. To uninstall it without a backup, add --no-hooks." >&2
exit 1
