# shellcheck shell=bash disable=SC2154
# A guarded ring with three coordinators on PostgreSQL moves to this build node by node, as the manual says, while the released client
# signs. Documents leave the database only after the last coordinator, and evidence stays the same.
old=$(release 0.1.0)
use_postgres
JAVA_TOOL_OPTIONS=$COUNTERSIGN_CLIENT_OPTS must "$old" up --wait 600 --bits 2048 --devices 3 --threshold 2 --heartbeat-sources 1 --coordinators 3 \
  --database-url "$db_url" --database-password-file "$db_password"
# Coordinators that start together may each form a cluster. All but one then restart, to join the other's.
# Its founder may restart later, and join too.
is_one_cluster() {
  local log
  for log in "$nodes"/coordinator-*/run/node.log; do
    grep -E 'Starting up|forming new cluster|Welcome from' "$log" | tail -n 1
  done | grep -c 'Welcome from' | grep -qx '[23]'
}
eventually is_one_cluster
"$old" key public main >"$public_key"

# upgrade NODE: the released supervisor lets go of it, and this build runs it as the systemd unit would.
upgrade() {
  must "$old" node kill "$1"
  sed -i -e '/^heartbeat.software/d' -e "s|$db_url|&?options=-c%20statement_timeout%3D60s|" "$nodes/$1/node.conf"
  run_node "$1" "$countersign" node run --conf "$nodes/$1/node.conf"
}
serving() { pg_sql 'SELECT coordinator FROM countersign_lease'; }
has_readers() { [ "$(pg_sql 'SELECT count(*) FROM countersign_reader')" = "$1" ]; }
has_documents() { [ "$(pg_sql "SELECT count(*) FROM event_journal WHERE position('confidential'::bytea IN event_payload) > 0")" = "$1" ]; }
# old_signs NAME
old_signs() {
  echo "confidential $1" >"$1"
  must "$old" sign "$1" --wait "$limit" --evidence
}

old_signs first
id=$(grep -oE '[0-9a-f]{64}' said | head -n 1)
LOADER=$old start_load
echo "heartbeat.software = [ $(cs node software) ]" >>"$nodes/pulse-1/node.conf"
for action in kill start; do must "$old" node $action pulse-1; done

last=$(serving) upgraded=0
for node in coordinator-{1,2,3}; do
  [ "$node" != "$last" ] || continue
  upgrade "$node"
  eventually has_readers $((++upgraded))
  eventually grep -q 'Welcome from' "$work/logs/$node.log"
done
old_signs second
has_documents 2 || fail "a document was removed while $last runs the release"
upgrade "$last"
old_signs third
eventually has_documents 0

for device in amber basalt cobalt; do
  upgrade "agents-$device"
  upgrade $device
  eventually grep -q 'is armed' "$work/logs/$device.log"
  eventually json "[.devices[], .agents[]] | all(.state == \"up\")" cs status
  load_goes_on
done
upgrade pulse-1
load_goes_on
stop_load
! grep -h wrong-software "$work"/logs/*.log || fail "an alarm about the software"

# Whoever takes over has nothing in memory that it did not read from the database.
end_nodes "$(serving)"
mkdir runner
cp first runner/
eventually cs download "${id:0:10}" --document runner/first --evidence
for kind in sig evidence; do must cmp first.$kind runner/first.$kind; done

# The upgraded ring can be changed, and the logs that two builds wrote are sound.
must cs admin revoke anna --wait "$limit"
signs --evidence
must cs verify "$file" "$file.sig" --evidence "$file.evidence"
end_nodes coordinator-{1,2,3} {,agents-}{amber,basalt,cobalt} pulse-1
must cs audit verify "$nodes/amber" --witness "$nodes/$last" --witness "$nodes/basalt"
must "$old" down
none "processes are left" processes_of_ring
