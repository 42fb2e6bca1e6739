# shellcheck shell=bash disable=SC2154
# A change that one coordinator accepted is approved and signed under another.
use_postgres
has_records() { [ "$(pg_sql 'SELECT count(*) FROM countersign_record')" -gt 0 ]; }
own_process coordinator # From the restart that the next command causes.
must cs node configure coordinator --database-url "$db_url" --database-password-file "$db_password"
eventually has_records
await_up amber basalt
approved node add second third --local --role coordinator
separate second third
eventually can_fail_over coordinator second third
share_connection
change=(member extend --days 1000)
id=$(ask "${change[@]}")
approve "$id" ada
says 0 'the active one' role_of coordinator
kill_nodes coordinator
await_up amber basalt
approve "$id" bo
finished "${change[@]}"

# They leave PostgreSQL for a group, which has the history, the evidence and a half-approved request.
listed() { cs request list --state signed --format json | grep -oE '\b[0-9a-f]{64}\b' | sort -u; }
earlier=$(document)
id=$(ask sign "$earlier")
finished sign "$earlier"
file=$(document)
open=$(ask sign "$file" --evidence)
approve "$open" ada
listed >before
has before "$id"
kill_nodes second
soon '[1-9]' 'node start second' cs status # With two off, it still has a plan.
has said 'node start coordinator'
start_nodes coordinator second
for node in coordinator second; do says 0 'Nothing is lost' cs node regroup "$node" --from coordinator; done
soon 0 'all on PostgreSQL (third)' role_of coordinator
for node in coordinator third; do says 0 'Nothing is lost' cs node regroup "$node" --from coordinator; done
eventually can_fail_over coordinator second third
# A coordinator stands by as soon as it has its copy, and gets its vote a moment later.
eventually json 'all(.findings[].cause; test("coordinator") and . != "coordinator-settings-differ" | not)' cs status
pg_stop
kill_nodes coordinator
await_up amber basalt
eventually listed
none "the group lacks requests" comm -23 before <(listed)
must cs request download "$id" --output again.sig --evidence
must cs verify "$earlier" again.sig --evidence again.evidence --require key=main
approve "$open" bo
must cs sign "$file" --evidence --wait "$limit"
must cs verify "$file" "$file.sig" --evidence "$file.evidence" --require key=main
