# Sourced after lib.sh by scripts that need a PostgreSQL: one of their own on loopback, gone with them.
bins=$(ls -d /usr/lib/postgresql/*/bin 2>/dev/null | sort -V | tail -1)
[ -x "$bins/initdb" ] || fail "PostgreSQL is missing: apt-get install postgresql"

# as_postgres COMMAND...: PostgreSQL refuses to run as root.
as_postgres() {
  if [ "$(id -u)" = 0 ]; then
    runuser -u postgres -- "$@"
  else
    "$@"
  fi
}
pg=$(mktemp -d "${TMPDIR:-/tmp}/countersign-postgres.XXXXXX")
# Below the ports of local rings.
for pg_port in $(seq 15432 15531); do
  (: <"/dev/tcp/127.0.0.1/$pg_port") 2>/dev/null || break
done
db_password="$work/db.password"
db_url="jdbc:postgresql://127.0.0.1:$pg_port/countersign"
pg_start() { as_postgres "$bins/pg_ctl" -D "$pg/data" -l "$pg/log" -w -o "-p $pg_port -k $pg" start >/dev/null || fail "PostgreSQL does not start: $(tail -3 "$pg/log")"; }
pg_stop() { as_postgres "$bins/pg_ctl" -D "$pg/data" -m immediate stop >/dev/null 2>&1 || true; }
pg_sql() { PGPASSWORD=$(cat "$db_password") psql -h 127.0.0.1 -p "$pg_port" -U countersign -d countersign -At -c "$1"; }

head -c 18 /dev/urandom | base64 >"$db_password"
[ "$(id -u)" != 0 ] || chown postgres "$pg"
cp "$db_password" "$pg/first" && chmod 644 "$pg/first"
as_postgres "$bins/initdb" -D "$pg/data" -U countersign --pwfile="$pg/first" -A scram-sha-256 -E UTF8 --locale=C >/dev/null
rm "$pg/first"
pg_start
PGPASSWORD=$(cat "$db_password") "$bins/createdb" -h 127.0.0.1 -p "$pg_port" -U countersign countersign
undo() {
  pg_stop
  rm -rf "$pg"
}
