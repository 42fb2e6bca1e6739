# shellcheck shell=bash disable=SC2154
# A standby takes over without custodians. A restore that is killed leaves nothing or everything.
separate amber
new_card spare
cheapen spare
with_cards spare
await_up amber
says 0 'amber is in' cs backup amber --standby "$work/people/spare.enrol" --accept-enrolments -o standby --wait "$limit"
takeover=(backup restore standby/* "${cards[@]}" --no-refresh --wait "$limit" --yes)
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
stop_nodes basalt
signs
start_nodes basalt
separate amber
await_up amber basalt

# A hot standby follows a refresh with no new record of its own, keeps its last good file, and takes over by itself.
says 1 'not a hot standby' cs backup restore standby/* "${cards[@]}" --when-down 1
says 0 'amber is in' cs backup amber --standby "$work/people/spare.enrol" --hot --accept-enrolments -o hot --wait "$limit"
says '[12]' 'hot standby of amber: .*is not running' cs doctor
"$countersign" backup seal amber --follow -o hot >feed.log 2>&1 &
feed=$!
"$countersign" backup restore hot/amber.hot-standby "${cards[@]}" --when-down 10 --no-refresh --wait "$limit" >watch.log 2>&1 &
watch=$!
eventually grep -q 'is current' watch.log
must cs key refresh main --wait "$limit"
eventually grep -q "at record $(cs status --format json | jq .record)$" watch.log
soon 0 'on spare  current$' cs status --all
eventually json 'all(.findings[]; .cause != "standby-stale")' cs status
kill $feed
wait $feed || true
echo damaged >hot/amber.hot-standby
lose amber
eventually grep -q 'taking over' watch.log
wait $watch || fail "$(cat watch.log)"
has watch.log 'was not taken' 'restored amber'
must json 'all(.kind != "hot-standby")' cs backup list
stop_nodes basalt
signs
