#!/usr/bin/env bash
# A ceremony of people between parties that know only the plan's hash and the table's address; each has a home of its own here.
. "$(dirname "$0")/lib.sh"
RANDOM=$seed
at="127.0.0.1:$((210 + RANDOM % 100))"
cd "$work"
undo() { [ "${status:-0}" -eq 0 ] || tail -n 15 "$work"/*.log >&3; }

for name in ada bo cy; do
  (umask 077 && echo "the pin of $name" >"$name.pin")
  expect 0 "$countersign" card new "$name" --card "$name.card" --pin-file "$name.pin" --output "$name.enrol" >/dev/null 2>&1
done
cat >ring.conf <<FILE
version = 2, ring = team, lead = amber
devices = [ { name = amber, address = "${at}01" }, { name = basalt, address = "${at}02" } ]
people = [ { name = ada, enrolment = ada.enrol }, { name = bo, enrolment = bo.enrol }, { name = cy, enrolment = cy.enrol } ]
administrator { enrolment = ada.enrol }
coordinators = [ { name = hub, address = "${at}04", api = "${at}05" } ]
requesters = [ { name = operator, person = ada } ]
keys = [ { name = swa, purpose = admin, bits = 2048, threshold = 2, quorum = 2 } ]
FILE
expect 0 "$countersign" ceremony plan ring.conf --output ring.plan >script
grep -q '2 people (.*) could sign alone' script || fail "no smallest set: $(cat script)"

# 1. The table needs the administrator's card, and prints each party's command.
table() { "$countersign" ceremony table ring.plan --listen "${at}99" --home table "$@"; }
expect 1 table 2>/dev/null
expect 3 table --card bo.card --pin-file bo.pin 2>/dev/null
"$countersign" ceremony table ring.plan --listen "${at}99" --home table --card ada.card --pin-file ada.pin 2>table.log &
joined=($!)
until_true 60 grep -q 'join .*--seat operator' table.log
expect 6 "$countersign" join --plan "$(printf '0%.0s' {1..64})" --seat amber --table "${at}99" --home stranger 2>/dev/null
for party in amber basalt hub operator; do
  read -ra command < <(grep "join .*--seat $party " table.log)
  "$countersign" "${command[@]:1}" --home "at-$party" --accept-roster 2>"$party.log" &
  joined+=($!)
done
for one in "${joined[@]}"; do expect 0 wait "$one"; done
say "four parties joined with the commands that the table printed; another card and another hash were refused"

# 2. The transcript proves whose card signed, and the people have certificates.
kept=$(echo table/ceremonies/team-*)
expect 0 "$countersign" ceremony verify "$kept/transcript" --plan ring.conf --certificates certificates >proven
grep -q 'card of the temporary administrator ada' proven || fail "$(cat proven)"
openssl verify -CAfile certificates/swa.pem certificates/{ada,bo,cy}.pem >/dev/null || fail "the people's certificates"
openssl verify -CAfile certificates/temporary/administrator.pem certificates/temporary/{amber,cy,table}.pem >/dev/null || fail "temporary certificates"

# 3. The nodes start, amber through a link as under systemd, and two people approve a further key.
ln -s rings/team/nodes/amber at-amber/amber
running=()
for conf in at-amber/amber at-basalt/rings/team/nodes/basalt at-hub/rings/team/nodes/hub; do
  "$countersign" node run --conf "$work/$conf/node.conf" >"${conf##*/}-node.log" 2>&1 &
  running+=($!)
done
export COUNTERSIGN_HOME="$work/at-operator" COUNTERSIGN_RING=team COUNTERSIGN_CONNECTION="$work/$kept/team.connection"
until_true 120 "$countersign" admin record
echo 'version = 2, ring = team, lead = amber, keys = [ { name = main, purpose = document, bits = 2048, threshold = 2, quorum = 2 } ]' >keys.conf
expect 0 "$countersign" admin add-key keys.conf --output keys.plan >/dev/null
"$countersign" ceremony table keys.plan --listen "${at}99" --home further 2>further.log &
joined=($!)
for party in amber basalt; do
  "$countersign" join --plan "$(sha256sum <keys.plan | cut -c1-64)" --seat "$party" --table "${at}99" --home "at-$party" --accept-roster 2>"$party.log" &
  joined+=($!)
done
for one in "${joined[@]}"; do expect 0 wait "$one"; done
# approved COMMAND...: it waits for people; bo and cy approve; then it finishes.
approved() {
  expect 4 "$countersign" "$@" --wait 2 >waiting.log 2>&1
  id=$(grep -oE '\b[0-9a-f]{64}\b' waiting.log | tail -1)
  for name in bo cy; do
    expect 0 "$countersign" approve "$id" --yes --card "$name.card" --pin-file "$name.pin" >approve.log 2>&1
  done
  expect 0 "$countersign" "$@" --wait 120 >finish.log 2>&1
}
approved admin add-key further/ceremonies/team-*/transcript
echo "a release" >release
approved sign release --key main
expect 0 "$countersign" key public main >main.pem
openssl dgst -sha256 -verify main.pem -signature release.sig release >/dev/null || fail "the signature"
kill "${running[@]}"
for one in "${running[@]}"; do wait "$one" || true; done
unset COUNTERSIGN_RING
say "two people approved a further key, and a signature with it"
