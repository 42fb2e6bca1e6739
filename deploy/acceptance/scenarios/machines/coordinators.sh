# shellcheck shell=bash disable=SC2154
# The only coordinator moves to PostgreSQL, two are added, and they serve without the first.
use_postgres
has_records() { [ "$(pg_sql 'SELECT count(*) FROM countersign_record')" -gt 0 ]; }
own_process coordinator # From the restart that the next command causes.
must cs node configure coordinator --database-url "$db_url" --database-password-file "$db_password"
eventually has_records
signs
must cs node add second third --local --role coordinator --wait "$limit"
separate second third
eventually can_fail_over coordinator second third
await_up amber basalt
must cs lab drill coordinators --kills 1 --seed "$seed" # In both modes, which the key of the scenario 'service' lacks.
kill_nodes coordinator
signs
says 0 "CRL 6, entries: $crl_entries" cs ca crl --fetch --der
# The ACME account has come through the restore, and follows into the database. The revocation holds.
start_acme
has "$work/logs/acme.log" 'are in PostgreSQL'
must lego_http app.localhost run
says 0 'deactivated .*web' cs ca acme list www.example.test
soon 0 ': revoked' ocsp_of "$work/revoked.pem"
end_nodes acme ca
stop_ring
