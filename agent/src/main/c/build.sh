#!/bin/sh
# Compiles the guard and, into the same directory, the other programs of libexec: sh build.sh OUTPUT
set -eu

output=$1
if command -v gcc >/dev/null 2>&1; then compiler=gcc; else compiler=cc; fi
directory=$(dirname "$output")
mkdir -p "$directory"
set -- -std=c11 -O2 -Wall -Wextra -Werror -Wshadow -Wconversion \
    -D_FORTIFY_SOURCE=2 -fstack-protector-strong
"$compiler" "$@" -o "$output" main.c startup.c guard.c instance.c
"$compiler" "$@" -o "$directory/tamada-address" address.c
"$compiler" "$@" -o "$directory/tamada-client" client.c locate.c
exec "$compiler" "$@" -o "$directory/tamada-init" init.c owner.c
