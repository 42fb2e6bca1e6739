#!/usr/bin/env bash
# Three sites on loopback addresses. The site with the only coordinator is destroyed, and later single directories are.
# Each comes back at its addresses with one round of approvals, given after the command has exited.
# With NO_DEALER=1 the keys are Ed25519.
# shellcheck source=deploy/acceptance/lib.sh
. "$(dirname "$0")/../lib.sh"
# shellcheck source=deploy/acceptance/library/jit.sh
. "$root/deploy/acceptance/library/jit.sh"
# shellcheck source=deploy/acceptance/library/plain-ring.sh
. "$root/deploy/acceptance/library/plain-ring.sh"
export COUNTERSIGN_JAVA_OPTS="${quick_jit[*]}" COUNTERSIGN_PIN_FILE=$work/pin
cd "$work"
keys=(--bits 2048) admin_key=rsa
verifies() { openssl dgst -sha256 -verify main.pem -signature "$1.sig" "$1"; }
if [ "${NO_DEALER:-}" = 1 ]; then
  keys=(--no-dealer) admin_key=ed25519
  verifies() { openssl pkeyutl -verify -pubin -inkey main.pem -rawin -in "$1" -sigfile "$1.sig"; }
fi

on() { COUNTERSIGN_HOME=$work/$1 "$countersign" "${@:2}" </dev/null; }
# says STATUS TEXT MACHINE ARGUMENT...
says() {
  local status=0
  on "${@:3}" >said 2>&1 || status=$?
  if ! [[ $status =~ ^$1$ ]] || ! has_line -e "$2" said; then fail "exit $status of ${*:3}: $(cat said)"; fi
}
keep_running() {
  local status=75
  while [[ $status =~ ^7[456]$ ]]; do
    "$countersign" node run --conf "$work/$1/rings/team/nodes/$2/node.conf" &
    echo $! >"$2.pid"
    wait $! && status=0 || status=$?
  done
  rm "$2.pid"
}
start() {
  local node
  for node in "${@:2}"; do [ -e "$node.pid" ] || keep_running "$1" "$node" >>"$node.log" 2>&1 3>&- & done
}
lose() {
  local node
  for node in "${@:2}"; do
    kill -9 "$(cat "$node.pid")"
    until_true 20 test ! -e "$node.pid"
    rm -r "$1/rings/team/nodes/$node"
  done
}
is_whole() {
  sleep 3
  on ada status --format json >status.json || true
  jq -e '[.keys[].margin] | unique == [1]' status.json
}
approve() {
  local request person
  request=$(grep -oP -m 1 'request \K[0-9a-f]{64}' said)
  for person in ben cy; do says 0 approved $person approve "$request" --card $person.card --connection "$1" --yes; done
}
signs() {
  until_true 180 is_whole
  echo "$1" >"$1"
  says 4 accepted ada sign "$1" --wait 0
  approve first.connection
  says 0 signed ada sign "$1" --wait 1m --evidence
  verifies "$1" >/dev/null || fail "the signature of $1"
  say "signs $1"
}

create() {
  local name table
  (umask 077 && echo 'a long enough PIN 4711' >pin)
  for name in ada ben cy; do says 0 words $name card new $name --card $name.card; done
  says 0 Wrote ada ring init --ring team --coordinators 1 "${keys[@]}" --people ada.enrol,ben.enrol,cy.enrol --site fra=127.78.0.1 --site ams=127.78.0.2 --site par=127.78.0.3
  sed -i "$(plain_ring_edit $admin_key)" ring.conf
  on ada ring ceremony table ring.conf --card ada.card --seat operator --listen 127.78.0.4:7400 --accept-roster >table.log 2>&1 &
  table=$!
  until_true 60 has_line 'join --site par' table.log
  for name in fra ams par; do
    on $name ring join --site $name --plan "$(grep -oP -m 1 -e '--plan \K\w+' table.log)" --table 127.78.0.4:7400 --accept-roster >$name.join.log 2>&1 &
  done
  wait $table || fail "the ceremony: $(cat table.log)"
  wait
  cp ada/ceremonies/team-*/team.connection first.connection
  start fra fra-coordinator
  for name in fra ams par; do start $name $name $name-pulse; done
  until_true 180 is_whole
  on ada key public main >main.pem
}

# ask HOST NODE: the host's first part.
ask() {
  says 0 fingerprint ada node welcome
  words=$(on "$1" ring rebuild team.welcome --lost "$2" --fingerprint "$(grep -oP -e '--fingerprint \K\w+' said)" 2>steps) || fail "$(cat steps)"
}
is_installed() { on "$1" ring rebuild team.welcome || ! sleep 2; }
rebuild_coordinator() {
  local site
  ask fra fra-coordinator
  start fra fra-coordinator
  says 0 "$words" fra ring rebuild team.welcome --lost fra-coordinator
  says 6 'other words' ams node install team.welcome --interim-coordinator fra-coordinator.rebuild --words babab
  for site in ams par; do says 0 accept $site node install team.welcome --interim-coordinator fra-coordinator.rebuild --words "$words"; done
  says 4 'no record here' fra ring rebuild team.welcome
  says 4 accepted ada node replace fra-coordinator.rebuild --words "$words" --yes --wait 0
  on ada status | has_line interim || fail "status does not name the interim coordinator"
  approve team.connection
  until_true 90 is_installed fra
}
is_welcomed() { on ada node welcome && is_installed "$1"; }
rebuild() {
  ask "$1" "$2"
  says 4 accepted ada node replace "$2.rebuild" --words "$words" --yes --wait 0
  approve first.connection
  until_true 90 is_welcomed "$1"
}

create

lose fra fra fra-pulse fra-coordinator
rm -r fra
says 2 'ring rebuild team.welcome --lost fra-coordinator' ada status
rebuild_coordinator
start fra fra2 fra2-pulse
signs after-the-site

says 1 'still has its directory' fra ring rebuild team.welcome --lost fra-coordinator
lose fra fra2
rebuild fra fra2
start fra fra3 fra3-pulse
until_true 180 is_whole

lose ams ams-pulse
rebuild ams ams-pulse
start ams ams-pulse

lose fra fra-coordinator
rebuild_coordinator
signs after-single-nodes
