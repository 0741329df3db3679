#!/bin/sh
# An example application, which records an order several times per second: writer.sh VARIABLES_FILE
#
# It reads its variables again for each connection, so it follows a rotation without a restart. The file is the output of
# `tamada db env APPLICATION`.
set -u

variables=$1
trap 'exit 0' INT TERM

sql() {
    # shellcheck disable=SC1090 # The operator provides the file.
    . "$variables"
    psql --no-psqlrc --quiet --tuples-only --no-align --command="$1" "$DATABASE_URL"
}

until [ -s "$variables" ]; do
    echo "waiting for $variables"
    sleep 2
done
until sql 'CREATE TABLE IF NOT EXISTS orders (id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, login text)'; do
    sleep 1
done

while :; do
    if order=$(sql "INSERT INTO orders (login) VALUES (session_user) RETURNING id || ' as ' || login"); then
        echo "acknowledged $order"
    else
        echo "failed"
    fi
    sleep 0.2
done
