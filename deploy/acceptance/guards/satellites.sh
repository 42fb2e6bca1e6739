# Part of guards-5-ring (M28): one satellite that fails changes nothing, two that were switched off under a card stop a device and only that one.
card() { printf -- '--card\n%s\n--pin-file\n%s\n' "$nodes/agents-$1/keys/$2.p12" "$nodes/agents-$1/keys/$2.pin"; }
mapfile -t ada < <(card amber ada)
mapfile -t alan < <(card amber alan)
cp -a "$nodes/sat-1/log" "$work/sat-1-before"
disarms=$(count amber 'is disarmed')
others=$(($(count basalt 'is disarmed') + $(count cobalt 'is disarmed') + $(count dolomite 'is disarmed')))
expect 0 "$countersign" node kill sat-3 >/dev/null
until_true 20 grep -q 'sat-3=silent' "$nodes/amber/run/node.log"
signs without-sat-3
[ "$(count amber 'is disarmed')" -eq "$disarms" ] || fail "one failed satellite disarmed a device"
say "one satellite is dead: they sign as before"
expect 2 "$countersign" satellite list --satellite sat-3 >"$work/out" 2>&1
grep -q 'sat-3: no answer' "$work/out" || fail "$(cat "$work/out")"
expect 0 "$countersign" node start sat-3 >/dev/null
until_true 30 "$countersign" satellite list --satellite sat-3

expect 3 "$countersign" satellite off amber "${alan[@]}" >"$work/out" 2>&1
grep -q 'order:operator' "$work/out" || fail "$(cat "$work/out")"
say "an agent who is no operator is refused: exit 3"

expect 0 "$countersign" satellite off amber --satellite sat-1 "${ada[@]}" >/dev/null
signs off-at-one
[ "$(count amber 'is disarmed')" -eq "$disarms" ] || fail "one of three satellites disarmed a device"
expect 0 "$countersign" satellite off amber --satellite sat-2 "${ada[@]}" >"$work/out"
say "off at two of three: $(cat "$work/out")"
until_true 20 more amber 'is disarmed.*guard:satellites' 0
"$countersign" status --format json >"$work/status"
grep -q '"main/' "$work/status" || fail "no device says that it could use a share"
until_true 20 grep -q '"kind":"node-guard-disarmed".*"sat-1=off","sat-2=off"' "$nodes/amber/log/"*.jsonl
signs without-amber
[ $(($(count basalt 'is disarmed') + $(count cobalt 'is disarmed') + $(count dolomite 'is disarmed'))) -eq "$others" ] || fail "another device was disarmed"
say "amber is disarmed (guard:satellites), the others sign"

# With two more devices gone, too few can sign.
for device in basalt cobalt; do expect 0 "$countersign" node kill "$device" >/dev/null; done
printf 'with-amber' >"$work/with-amber"
expect 5 "$countersign" sign "$work/with-amber" --wait 3 >"$work/out" 2>&1
[ ! -e "$work/with-amber.sig" ] || fail "signed with a device that is switched off"
again basalt cobalt

# A satellite that was killed remembers.
expect 0 "$countersign" node kill sat-1 >/dev/null
expect 0 "$countersign" node start sat-1 >/dev/null
until_true 30 "$countersign" satellite list --satellite sat-1
"$countersign" satellite list --satellite sat-1 | has_line 'amber is off' || fail "sat-1 forgot what it was told"
say "a satellite that was killed says off as before"
expect 0 "$countersign" audit verify "$nodes/sat-1" >/dev/null

# Its log as it was before the switch looks sound by itself; a device that began to run since knows better.
switched=$(logged sat-1 | grep '"kind":"satellite-switched"' | tail -1 | sed 's/^{"n":\([0-9]*\).*/\1/')
witnessed() { [ "$(logged basalt | grep '"kind":"witness"' | grep '"node":"sat-1"' | tail -1 | sed 's/.*"n":\([0-9]*\),"node".*/\1/')" -ge "$switched" ]; }
until_true 60 witnessed
expect 0 "$countersign" audit verify "$work/sat-1-before" --node sat-1 >/dev/null
expect 6 "$countersign" audit verify "$work/sat-1-before" --node sat-1 --witness "$nodes/basalt" >"$work/out" 2>&1
grep -q 'rolled back' "$work/out" || fail "$(cat "$work/out")"
expect 0 "$countersign" audit verify "$nodes/pulse-1" --witness "$nodes/basalt" >/dev/null
say "a device's log shows that the satellite's was rolled back to before the switch"

# What was recorded once, brought again after it was overruled; and the same text with another wish.
order() { logged "$1" | grep '"kind":"satellite-switched"' | tail -1 | sed 's/.*"order":"\([^"]*\)".*/\1/'; }
bring() {
  read -r host port < <(address "$1")
  exec 9<>"/dev/udp/$host/$port"
  printf '%-1232s' "$2" >&9
  timeout 2 head -c 200 <&9 || true
  exec 9>&-
}
old=$(order sat-1)
[ ${#old} -gt 300 ] || fail "no order is recorded"
for sat in sat-1 sat-2; do
  expect 0 "$countersign" satellite on amber --satellite "$sat" "${ada[@]}" >/dev/null
done
until_true 60 armed amber
say "on again: amber arms by itself"

before=$(logged sat-1 | grep -c satellite-switched)
[ -n "$(bring sat-1 "$old")" ] || fail "a replayed order of an operator gets its refusal"
payload=$(printf '%s' "$old" | cut -d. -f2)
forged=$(printf '%s' "$payload" | tr '_-' '/+' | base64 -d 2>/dev/null | sed 's/"number":[0-9]*/"number":9999999999999/' | base64 -w0 | tr '/+' '_-' | tr -d '=')
[ -z "$(bring sat-1 "$(printf '%s' "$old" | cut -d. -f1).$forged.$(printf '%s' "$old" | cut -d. -f3)")" ] || fail "a forged order was answered"
[ -z "$(bring sat-2 "$old")" ] || fail "an order for another satellite was answered"
[ -z "$(bring sat-1 'no order at all')" ] || fail "rubbish was answered"
expect 0 "$countersign" satellite list >"$work/out"
! grep -q 'is off' "$work/out" || fail "an old or forged order was obeyed: $(cat "$work/out")"
[ "$(logged sat-1 | grep -c satellite-switched)" -eq "$before" ] || fail "an old or forged order was recorded as a switch"
say "a replayed, a forged and a misdirected order change nothing"
