#!/usr/bin/env bash
# Devices join a running ring from other machines, for which separate homes stand. A tenant brings a device, people, a key and a
# requester: only its people sign with that key, and the parent cannot reshare it. Then a newcomer gets a share of an old key, and signs.
# shellcheck source=deploy/acceptance/lib.sh
. "$(dirname "$0")/lib.sh"
cd "$work"
umask 077
undo() { [ "${status:-0}" -eq 0 ] || tail -n 15 "$work"/*.log >&3; }

# says STATUS PATTERN ARGUMENT...: the command exits so, and its output has the pattern.
says() {
  local status=$1 pattern=$2 got=0
  shift 2
  "$countersign" "$@" >said 2>&1 </dev/null || got=$?
  { [ "$got" -eq "$status" ] && grep -q -- "$pattern" <<<"$(cat said)"; } || fail "exit $got, want $status and '$pattern': $*: $(cat said)"
}
# ask ARGUMENT...: the command must wait for people. Prints the request's id.
ask() {
  "$countersign" "$@" --wait 1 --format json >asked.json 2>said </dev/null || [ $? -eq 4 ] || fail "$*: $(cat said)"
  jq -er '.request | if type == "object" then .id else . end' asked.json
}
approve() { "$countersign" approve "$1" --yes --home "$work/$2" --card "$2.card" --pin-file "$2.pin" --connection ring.connection >"$2.log" 2>&1; }
# approves ID PERSON PERSON: both approve the request.
approves() {
  approve "$1" "$2" &
  local first=$!
  { approve "$1" "$3" && wait "$first"; } || fail "$2 and $3 could not approve"
}
# cannot ID PERSON: this person has no say in the request.
cannot() {
  ! approve "$1" "$2" || fail "$2 approved for another owner's key"
  say "$2: $(tail -n 1 "$2.log")"
}
free_address() { python3 -c 'import socket; s = socket.socket(); s.bind(("127.0.0.1", 0)); print("127.0.0.1:%d" % s.getsockname()[1])'; }
# request DEVICE: its first step, on its own machine. Prints the words.
request() { "$countersign" join --device "$1" --address "$(free_address)" --beats "$(free_address)" --home "$work/$1" 2>"$1.log"; }
# start DEVICE: its second step.
start() {
  says 0 'start it' join "$1.welcome" --fingerprint "$pin" --home "$work/$1"
  "$countersign" node run --conf "$work/$1/rings/local/nodes/$1/node.conf" >"$1.log" 2>&1 &
}
is_up() { "$countersign" status --format json | jq -e --arg name "$1" '.. | objects | select(.name == $name and .state == "up")'; }
verified() {
  "$countersign" key public "$2" >key.pem
  openssl dgst -sha256 -verify key.pem -signature "$1.sig" "$1" >/dev/null || fail "the signature of $1"
}

says 0 '' up --bits 2048 --devices 2 --threshold 2 --heartbeat-sources 1 --wait 300
pin=$(sed -n 's/.*sha256 = "\(.*\)".*/\1/p' "$nodes/amber/node.conf")
says 0 '' connection --output ring.connection
for person in parent-1 parent-2 tenant-1 tenant-2; do
  echo "the PIN of $person" >"$person.pin"
  says 0 '' card new "$person" --card "$person.card" --pin-file "$person.pin" --output "$person.enrol"
done

words=$(request fern)
says 6 'other words' admin add-device fern.join --no-key --words "x$words"
says 0 'countersign join fern.welcome' admin add-device fern.join --no-key --words "$words"
says 6 'another ring' join fern.welcome --fingerprint "$(printf '%064d' 0)" --home "$work/fern"
start fern
says 0 '' admin add-agent tenant-1.enrol tenant-2.enrol --device fern,amber --no-key --accept-enrolments
says 0 '' admin add-agent parent-1.enrol parent-2.enrol --device amber --key main --accept-enrolments
until_true 120 is_up fern
say "the tenant's device runs without a key, and its people are enrolled ($SECONDS s)"

cat >keys.conf <<END
version = 2, ring = local, lead = fern
keys = [ { name = ferry, purpose = document, bits = 2048, threshold = 2, quorum = 2, devices = [ fern, amber ], agents = [ tenant-1, tenant-2 ] } ]
END
says 0 '' admin add-key keys.conf --output keys.plan
table=$(free_address)
"$countersign" ceremony table keys.plan --listen "$table" --home "$work/table" >table.log 2>&1 </dev/null &
relay=$!
"$countersign" join keys.plan --seat fern --table "$table" --accept-roster --home "$work/fern" >seat.log 2>&1 </dev/null &
seat=$!
says 0 '' join keys.plan --seat amber --table "$table" --accept-roster
for pid in "$seat" "$relay"; do wait "$pid" || fail "the ceremony"; done
says 0 'added keys: ferry' admin add-key "$work"/table/ceremonies/local-*/transcript
say "a ceremony of an old and a new device dealt the tenant's key ($SECONDS s)"

words=$("$countersign" node new shop --role requester --home "$work/shop" 2>said)
change=(admin add-requester shop.join --key ferry --words "$words")
approves "$(ask "${change[@]}")" tenant-1 tenant-2
says 0 'requester shop is added' "${change[@]}"
says 0 '' node install shop.welcome --fingerprint "$pin" --home "$work/shop"
echo "a ticket" >ticket
id=$(ask sign ticket --key ferry --home "$work/shop")
cannot "$id" parent-1
approves "$id" tenant-1 tenant-2
says 0 '' sign ticket --key ferry --wait 120 --home "$work/shop"
verified ticket ferry
say "the tenant's requester and people signed ($SECONDS s)"

id=$(ask admin reshare ferry --devices amber,basalt --approvers parent-1,parent-2)
grep -q 'approvers of key ferry must consent' said || fail "no consent was asked for: $(cat said)"
cannot "$id" parent-1
says 0 '' cancel "$id"
[ -z "$(find "$nodes/basalt" -name 'ferry-*')" ] || fail "basalt has a share of the tenant's key"
say "the parent cannot reshare that key without the tenant's people"

words=$(request garnet)
"$countersign" admin add-device garnet.join --key main --approvers parent-1,parent-2 --words "$words" --wait 240 >add.log 2>&1 </dev/null &
adding=$!
until_true 120 test -s garnet.welcome
start garnet
wait "$adding" || fail "garnet was not added"
grep -q '^key main is in epoch .*: 2 of amber, basalt, garnet$' add.log || fail "main is not shared with garnet"
says 0 '' node kill basalt
echo "a release" >release
approves "$(ask sign release --key main)" parent-1 parent-2
says 0 '' sign release --key main --wait 120
verified release main
say "a newcomer got a share of main, and signed in the place of a stopped device ($SECONDS s)"
says 0 '' down
