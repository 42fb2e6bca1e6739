#!/usr/bin/env bash
# A device that is restored from an old copy of its folder halts, signs nothing, stays halted, and shows in an audit.
# It signs again once an operator has accepted the loss.
# shellcheck source=deploy/acceptance/lib.sh
. "$(dirname "$0")/lib.sh"

has_given_up() { [ -f "$nodes/amber/run/given-up" ]; }
entries() { cat "$nodes/amber"/log/log-*.jsonl | wc -l; }
votes() { jq -s 'map(select(.kind == "vote")) | length' "$nodes/amber"/log/log-*.jsonl; }
# Succeeds once the coordinator has recorded a head of amber that comes after its part in a signature.
is_witnessed() {
  local acted recorded
  acted=$(jq -s 'map(select(.kind == "vote")) | last | .n' "$nodes/amber"/log/log-*.jsonl)
  recorded=$(jq -s 'map(select(.kind == "witness" and .body.node == "amber")) | last | .body.n' "$nodes/coordinator"/log/log-*.jsonl)
  [ "$recorded" -gt "$acted" ]
}

echo "first" >"$work/first"
echo "second" >"$work/second"
expect 0 "$countersign" up --bits 2048 --devices 3 --threshold 2 2>/dev/null
expect 0 "$countersign" node kill cobalt 2>/dev/null
cp -a "$nodes/amber/log" "$work/old-log"
expect 0 "$countersign" sign "$work/first" --wait 120 >/dev/null 2>&1
until_true 60 is_witnessed
expect 0 "$countersign" node kill amber 2>/dev/null
rm -r "$nodes/amber/log"
mv "$work/old-log" "$nodes/amber/log"

expect 6 "$countersign" audit verify "$nodes/amber" --witness "$nodes/coordinator" >"$work/audit"
grep -q 'truncated or rolled back' "$work/audit" || fail "$(cat "$work/audit")"
say "the coordinator's log shows the rollback before the device has started"

votes_before=$(votes)
# Pending (4), or unable to succeed (5) once the coordinator has noticed that two devices are down.
"$countersign" sign "$work/second" --wait 1 >/dev/null 2>&1 || [[ $? == [45] ]] || fail "the request does not wait"
expect 0 "$countersign" node start amber 2>/dev/null
until_true 120 has_given_up
halted_at=$(entries)
expect 65 "$countersign" node run --conf "$nodes/amber/node.conf" >"$work/again" 2>&1
grep -q 'node accept-rollback' "$work/again" "$nodes/amber/run/node.log" || fail "$(cat "$work/again")"
[ "$(entries)" -eq "$halted_at" ] || fail "the halted device wrote to its log"
[ "$(votes)" -eq "$votes_before" ] || fail "the restored device voted"
say "it halts without voting for the waiting request, and again at its next start"

expect 0 "$countersign" node accept-rollback amber --reason "disk failed" --yes 2>/dev/null
grep -q '"kind":"node-rollback-accepted".*disk failed' "$nodes/amber"/log/log-*.jsonl || fail "the decision is not in the log"
expect 0 "$countersign" sign "$work/second" --wait 120 >/dev/null 2>&1
expect 1 "$countersign" node accept-rollback amber --reason "again" --yes 2>"$work/running"
grep -q 'is running' "$work/running" || fail "$(cat "$work/running")"
expect 6 "$countersign" audit verify "$nodes/amber" --witness "$nodes/agents-amber" >"$work/audit"
grep -q 'forked' "$work/audit" || fail "$(cat "$work/audit")"
say "it signs after the loss was accepted, and an audit still shows the fork"
