# shellcheck shell=bash disable=SC2154
# A standby takes over without custodians. A restore that is killed leaves nothing or everything.
new_card spare
with_cards spare
says 0 'amber is in' cs backup amber --standby "$work/people/spare.enrol" --accept-enrolments -o standby --wait "$limit"
takeover=(restore standby/* "${cards[@]}" --no-refresh --wait "$limit")
says 1 'is running here' cs "${takeover[@]}"
lose amber
eventually is amber down

"$countersign" "${takeover[@]}" >killed 2>&1 &
restoring=$!
staged=$COUNTERSIGN_HOME/rings/.local.restoring/amber.new
until [ -e "$staged" ] || [ -e "$nodes/amber" ] || ! kill -0 $restoring; do sleep 0.02; done
kill -9 $restoring || fail "$(cat killed)"
wait $restoring 2>/dev/null || true
[ ! -e "$nodes/amber" ] || [ -f "$nodes/amber/restored" ] || fail "the killed restore left part of a device"
says 0 'restored amber' cs "${takeover[@]}"
absent "$staged"
kill_nodes cobalt
signs
