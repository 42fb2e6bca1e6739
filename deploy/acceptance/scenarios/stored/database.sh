# shellcheck shell=bash disable=SC2154
# A stored ring on PostgreSQL, with separate message servers and an imported key, goes on where the release left it.
thaw 0.1.0
open_ring database
# A coordinator serves only if its clock agrees with the database's, which therefore starts after the thaw.
use_postgres
PGPASSWORD=$(cat "$db_password") must psql -q -v ON_ERROR_STOP=1 -h 127.0.0.1 -p "$pg_port" -U countersign -f "$files/database.sql" countersign
sed -i "s|jdbc:postgresql://[^\"]*|$db_url|" "$nodes/coordinator/node.conf"
cat "$db_password" >"$nodes/coordinator/keys/database.password"
must cs up --one-process --wait 600
returns imported
goes_on
lists imported
upgrades 1
signs
proves "$files/imported" main
stop_ring
pg_stop
