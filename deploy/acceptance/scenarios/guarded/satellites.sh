# shellcheck shell=bash disable=SC2154
# A third satellite is added. One that fails changes nothing. Two that an operator switches off stop a device, and only that one.
# order NAME ARGUMENT...: a command under that person's card.
order() { cs device satellite "${@:2}" --card "$nodes/quay/keys/$1.p12" --pin-file "$nodes/quay/keys/$1.pin"; }
switches() { entries sat-1 | grep '"kind":"satellite-switched"'; }
# hears PATTERN: the last that cobalt has logged of its satellites.
hears() { grep 'satellites: ' "$nodes/cobalt/run/node.log" | tail -n 1 | grep -q "$1"; }

must cs node add sat-3 --local --role satellite --operators ada
eventually hears sat-3=on
cp -a "$nodes/sat-1/log" sat-1-before
own=$(disarmings cobalt) others=$(disarmings amber basalt dolomite)
stop_nodes sat-3
eventually hears sat-3=silent
signs
says 2 'sat-3: no answer' cs device satellite list --satellite sat-3
start_nodes sat-3
eventually hears sat-3=on
says 3 order:operator order alan off cobalt
must order ada off cobalt --satellite sat-1
eventually hears sat-1=off
signs
[ "$(disarmings cobalt)" = "$own" ] || fail "one of three satellites disarmed a device"

must order ada off cobalt --satellite sat-2
eventually more cobalt 'is disarmed.*guard:satellites' 0
soon 0 '"kind":"node-guard-disarmed".*"sat-1=off","sat-2=off"' entries cobalt
signs
[ "$(disarmings amber basalt dolomite)" = "$others" ] || fail "another device was disarmed"

# With two more devices gone, too few can sign. A satellite that was killed remembers.
stop_nodes dolomite
kill_nodes emerald sat-1
waiting=$(document)
soon 5 '' cs sign "$waiting" --wait 2
absent "$waiting.sig"
start_nodes dolomite emerald sat-1
soon 0 'cobalt is off' cs device satellite list --satellite sat-1
must cs audit verify "$nodes/sat-1"

# Its log from before the switch looks sound by itself. A device that has started since knows better.
switched=$(switches | tail -n 1 | jq .n)
is_witnessed() { entries dolomite | jq -es "any(.kind == \"witness\" and .body.node == \"sat-1\" and .body.n >= $switched)"; }
eventually is_witnessed
must cs audit verify sat-1-before --node sat-1
says 6 'rolled back' cs audit verify sat-1-before --node sat-1 --witness "$nodes/dolomite"
must cs audit verify "$nodes/pulse-1" --witness "$nodes/dolomite"

old=$(switches | tail -n 1 | jq -r .body.order)
[ ${#old} -gt 300 ] || fail "no order is recorded"
for satellite in sat-1 sat-2; do must order ada on cobalt --satellite $satellite; done
eventually is_armed cobalt

# A replayed, a forged and a misdirected order change nothing.
# send SATELLITE TEXT SECONDS: prints the answer.
send() {
  exec 9<>"/dev/udp/$(address "$1" | tr ' ' /)"
  printf '%-1232s' "$2" >&9
  timeout "$3" head -c 1 <&9 || true
  exec 9>&-
}
before=$(switches | wc -l)
IFS=. read -r header payload signature <<<"$old"
forged=$(printf %s "$payload" | jose b64 dec -i - | sed 's/"number":[0-9]*/"number":9999999999999/' | jose b64 enc -I -)
[ -n "$(send sat-1 "$old" "$limit")" ] || fail "a replayed order of an operator got no refusal"
none "a forged order was answered" send sat-1 "$header.$forged.$signature" 1
none "an order for another satellite was answered" send sat-2 "$old" 1
none "rubbish was answered" send sat-1 'no order at all' 1
must cs device satellite list
lacks said 'is off'
[ "$(switches | wc -l)" -eq "$before" ] || fail "an old or forged order was recorded as a switch"
await_up "${devices[@]}"
