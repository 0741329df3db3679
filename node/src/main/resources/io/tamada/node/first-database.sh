#!/bin/sh
# Creates the first database of a new cluster, and runs the operator's initialization scripts.
# `tamada node` writes this file and runs it as the hook post_bootstrap. Changes to it are lost.
#
# Usage: first-database.sh SCRIPT_DIRECTORY SOCKET_DIRECTORY PORT CONNECTION_STRING_OF_THE_SUPERUSER
set -eu

scripts=$1 superuser=$4
export PGHOST="$2" PGPORT="$3"

# Prints the value of a variable, or the contents of the file that its _FILE form names.
value_of() {
    file=$(printenv "$1_FILE" || true)
    if [ -n "$file" ]; then sed 's/[[:space:]]*$//' "$file"; else printenv "$1" || true; fi
}

user=$(value_of POSTGRES_USER)
database=$(value_of POSTGRES_DB)
password=$(value_of POSTGRES_PASSWORD)
# The passwords of the agent's roles have variables of their own.
case $user in postgres | replicator) user='' ;; esac
[ -n "$user" ] || password=
database=${database:-${user:-postgres}}
owner=$user
[ -n "$owner" ] || [ "$database" = postgres ] || owner=$(printf '%.57s_owner' "$database")

# Without a terminal, psql also reads a new password from its input.
as_superuser() {
    setsid --wait psql --no-psqlrc --quiet --set=ON_ERROR_STOP=1 --set="owner=$owner" --set="database=$database" "$superuser"
}

# The scripts run as the owner, so that their objects belong to the application. They often install extensions or create
# roles, so the owner is a superuser until they have finished.
[ -z "$owner" ] || as_superuser <<'SQL'
SELECT format('CREATE ROLE %I', :'owner') WHERE NOT EXISTS (SELECT FROM pg_roles WHERE rolname = :'owner') \gexec
ALTER ROLE :"owner" SUPERUSER;
SELECT format('CREATE DATABASE %I OWNER %I', :'database', :'owner')
 WHERE NOT EXISTS (SELECT FROM pg_database WHERE datname = :'database') \gexec
SQL

# Usage: as_owner COMMAND...
# Only the agent's roles can log in during the bootstrap, so each session switches to the owner.
as_owner() {
    role=$(printf '%s' "${owner:-postgres}" | sed 's/[\\[:space:]]/\\&/g')
    PGUSER=postgres PGDATABASE=$database PGOPTIONS="${PGOPTIONS:-} -c role=$role" \
        POSTGRES_USER=postgres POSTGRES_DB=$database "$@"
}

run_sql() { as_owner psql --no-psqlrc --set=ON_ERROR_STOP=1 "$@"; }

# A pipe hides the failure of its first command, so a damaged file is detected beforehand.
run_compressed() { "$1" -t "$2" && "$1" -dc "$2" | run_sql; }

if [ -d "$scripts" ] && ! ls "$scripts" >/dev/null; then exit 1; fi
for script in "$scripts"/*; do
    [ -f "$script" ] || continue
    echo "Running $script"
    case $script in
    *.sh) if [ -x "$script" ]; then as_owner "$script"; else as_owner bash -e "$script"; fi ;;
    *.sql) run_sql --file="$script" ;;
    *.sql.gz) run_compressed gzip "$script" ;;
    *.sql.xz) run_compressed xz "$script" ;;
    *.sql.zst) run_compressed zstd "$script" ;;
    *) echo "Skipped, because its name does not end in .sh, .sql, .sql.gz, .sql.xz or .sql.zst" ;;
    esac || {
        echo "$script has failed" >&2
        exit 1
    }
done

[ -n "$owner" ] || exit 0
as_superuser <<'SQL'
ALTER ROLE :"owner" NOSUPERUSER;
-- The roles that the scripts have created can connect to the database, but those of later applications cannot.
SELECT format('REVOKE ALL ON DATABASE %I FROM PUBLIC', :'database') WHERE :'database' <> 'postgres' \gexec
SELECT format('GRANT CONNECT ON DATABASE %I TO %I', :'database', rolname) FROM pg_roles
 WHERE rolcanlogin AND NOT rolsuper AND rolname <> :'owner' \gexec
SQL
# psql sends only a SCRAM verifier to the server.
[ -z "$password" ] || printf '%s\n' '\password :"owner"' "$password" "$password" 'ALTER ROLE :"owner" LOGIN;' | as_superuser
