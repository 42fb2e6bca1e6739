# Part of guards-5-ring: without enough heartbeat sources devices disarm, and recover when they return; also one that was stopped.
expect 0 "$countersign" node kill pulse-1 >/dev/null
signs with-two-sources
[ "$(count amber 'is disarmed')" -eq 0 ] || fail "one failed source disarmed a device"
say "with two of three sources they sign as before"

begin=$(now)
expect 0 "$countersign" node kill pulse-2 >/dev/null
for device in amber basalt cobalt dolomite; do until_true 20 disarmed "$device"; done
say "all disarmed $(since "$begin") ms after the kill was asked for (limit 6000)"
printf 'waiting' >"$work/waiting"
expect 5 "$countersign" sign "$work/waiting" --wait 3 2>/dev/null
[ ! -e "$work/waiting.sig" ] || fail "signed without a heartbeat"
! "$countersign" status --format json | has_line '"main/' || fail "a disarmed device says that it could use a share"
say "disarmed devices sign nothing: exit 5"

before=$(count amber 'is armed with')
expect 0 "$countersign" node start pulse-2 >/dev/null
until_true 60 more amber 'is armed with' "$before"
expect 0 "$countersign" sign "$work/waiting" --wait 60 2>/dev/null
say "the source is back: they arm by themselves and the request that waited is signed"

# A device that was stopped past its limit finds its gate shut when it wakes, whatever waits in its sockets.
pid=$(pid_of amber)
times=$(count amber 'is disarmed')
kill -STOP "$pid"
sleep 8
kill -CONT "$pid"
until_true 30 more amber 'is disarmed' "$times"
say "amber was stopped for 8 s and disarmed when it woke"
expect 0 "$countersign" node start pulse-1 >/dev/null
for device in amber basalt cobalt dolomite; do until_true 60 armed "$device"; done
