# shellcheck shell=bash disable=SC2154
# A device that is put back to an old copy of its log halts, signs nothing, stays halted, and shows in an audit.
# It signs again once an operator has accepted the loss. A coordinator that is put back fetches the records that it lacks.
votes() { entries basalt | jq -s 'map(select(.kind == "vote")) | length'; }
# True once the coordinator has recorded a head of basalt that comes after its part in a signature.
is_witnessed() { [ "$(witnessed basalt)" -gt "$(entries basalt | jq -s 'map(select(.kind == "vote")) | last | .n')" ]; }

separate coordinator
await_up amber basalt cobalt
# The snapshot misses a new TLS key of basalt, and a further record.
kill -STOP "$(pid_of coordinator)"
cp -a "$nodes/coordinator" snapshot
kill -CONT "$(pid_of coordinator)"
must cs ring renew basalt
must cs member extend --days 900
latest=$(cs status --format json | jq .record)
kill_nodes coordinator
no_own_process coordinator
for part in log journal records; do rm -r "${nodes:?}/coordinator/$part" && cp -a snapshot/$part "$nodes/coordinator"; done
start_nodes coordinator
eventually json ".record == $latest" cs status
has "$nodes/coordinator/run/node.log" "lacked record $latest, and has it from"
await_up amber basalt cobalt
eventually cs doctor

stop_nodes cobalt
cp -a "$nodes/basalt/log" old-log
signs
eventually is_witnessed
stop_nodes basalt
rm -r "$nodes/basalt/log"
mv old-log "$nodes/basalt/log"
says 6 'truncated or rolled back' cs audit verify "$nodes/basalt" --witness "$nodes/coordinator"

votes_before=$(votes) waiting=$(document)
# Pending, or unable to succeed once the coordinator has noticed that two devices are down.
says '[45]' '' cs sign "$waiting" --wait 1
start_nodes basalt
eventually test -f "$nodes/basalt/run/given-up"
says 1 'device basalt: has halted.*older copy' cs doctor
has said 'countersign node accept-rollback basalt'
! grep -q 'node start basalt' said || fail "$(cat said)"
halted_at=$(entries basalt | wc -l)
says 65 '' "$countersign" node run --conf "$nodes/basalt/node.conf"
grep -q 'node accept-rollback' said "$nodes/basalt/run/node.log" || fail "$(cat said)"
[ "$(entries basalt | wc -l)" -eq "$halted_at" ] || fail "the halted device wrote to its log"
[ "$(votes)" -eq "$votes_before" ] || fail "the restored device voted"

own_process basalt # The next step kills it.
must cs node accept-rollback basalt --reason 'disk failed' --yes
says 0 '"kind":"node-rollback-accepted".*disk failed' entries basalt
must cs sign "$waiting" --wait "$limit"
says 1 'is running' cs node accept-rollback basalt --reason again --yes
says 6 forked cs audit verify "$nodes/basalt" --witness "$nodes/agents-basalt"

# A refresh cannot end without cobalt. The advice of doctor ends it.
soon 5 'stands still' cs key refresh main --wait 1
soon 2 'device cobalt: does not answer.*the resharing of key main stands still' cs doctor
has said 'countersign node start cobalt'
start_nodes cobalt
says 0 'key main is in epoch' cs key refresh main --wait "$limit"
await_up cobalt
eventually cs doctor
