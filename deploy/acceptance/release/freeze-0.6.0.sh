#!/usr/bin/env bash
# Freezes one sample of every format that release 0.6.0 added: RELEASES=FOLDER freeze-0.6.0.sh ARCHIVE.tar.gz
# FOLDER/0.6.0 is a built checkout of the release, which writes everything. Version060SamplesIT and the scenario stored open the archive.
# Needs this checkout's built tests, gpg, jq, libsodium, minisign, openssl and SoftHSM. The keys in the archive protect nothing.
version=0.6.0
# shellcheck source=deploy/acceptance/release/freeze-library.sh
. "$(dirname "$0")/freeze-library.sh"
# Some samples must name a directory.
named=/var/tmp/countersign-samples
mkdir $named
undo() { rm -r $named; }
share_one_process

# People approve for the keys people-*, strict and held, and machines for all else.
found_team() {
  local person machines='threshold = 2, quorum = 2, agents = [ quay, dock ]'
  local people='threshold = 2, quorum = 2, agents = [ ada, bo, cy ], owner-consent = false'
  for person in ada bo cy; do
    new_pin $person
    as $person 0 card new $person
  done
  test_program agent.internal.CheapCards ada bo cy
  minisign -G -W -p minisign.pub -s $named/minisign.key >/dev/null
  cat >ring.conf <<END
version = 5, ring = team, lead = amber
devices = [ { name = amber, address = "127.0.0.1:21001", split = off }, { name = basalt, address = "127.0.0.1:21002", split = off } ]
people = [ { name = ada, enrolment = ada.enrol }, { name = bo, enrolment = bo.enrol }, { name = cy, enrolment = cy.enrol } ]
administrator { enrolment = ada.enrol }
agents = [
  { name = quay, address = "127.0.0.1:21011", cards { amber = [ quay-1, quay-2 ] } }
  { name = dock, address = "127.0.0.1:21012", cards { basalt = [ dock-1, dock-2 ] } }
]
machines = [ { name = quay, approve-everything = true }, { name = dock, approve-everything = true } ]
coordinators = [ { name = coordinator, address = "127.0.0.1:21021", api = "127.0.0.1:21022" } ]
requesters = [ operator ]
keys = [
  { name = swa, type = ed25519, purpose = admin, $machines }
  { name = main, bits = 2048, purpose = document, $machines }
  { name = git, type = ed25519, purpose = document, $machines }
  { name = ca, type = ed25519, purposes = [ x509, crl ], $machines }
  { name = people-main, bits = 2048, purpose = document, $people }
  { name = people-ed, type = ed25519, purpose = document, import = "$named/minisign.key", $people }
  { name = strict, type = ed25519, purpose = document, $people }
  { name = held, type = ed25519, purpose = document, $people }
]
END
  cs ring ceremony run ring.conf --card ada.card --pin-file ada.pin --accept-roster
}

start_team() {
  cs up --one-process --non-interactive --wait 300
  cs connection --output team.connection --force
  cs key public main -o team-main.pem --force
}

make_inputs() {
  local arch
  mkdir -p dist/{arm,x86}
  cp "$root"/deploy/admin/src/test/resources/io/countersign/client/internal/formats/app.exe "$root"/deploy/client/src/test/resources/rpm/widget.rpm dist
  for arch in arm x86; do echo "for $arch" >dist/$arch/app.txt; done
  jar --create --file dist/app.jar -C dist/arm app.txt
  jq -n '{_type: "https://in-toto.io/Statement/v1", subject: [{name: "app", digest: {sha256: ("a" * 64)}}],
    predicateType: "https://example.org/built", predicate: {}}' >dist/app.intoto
  echo '{"sub": "ada"}' >dist/claims.json
  echo 'Suite: stable' >dist/Release
  # Too large for a request to enclose.
  truncate -s 1100K dist/large.bin
  certificate issuer /CN=Issuer
  certify people-main 'extendedKeyUsage = codeSigning'
}
# certify KEY EXTENSION...
certify() {
  cs key public "$1" -o "team-$1.pem" --force
  openssl x509 -new -subj "/CN=$1" -force_pubkey "team-$1.pem" -CA issuer.pem -CAkey issuer.key -extfile <(printf '%s\n' "${@:2}") -days 3650 -out "$1.crt"
}

# The last record relaxes a limit, so the key's consent follows it.
limit_keys() {
  local publish=(key public strict --as openpgp --user-id 'Example <release@example.org>' -o strict.asc) print
  ask strict "${publish[@]}"
  approve strict ada bo
  cs "${publish[@]}" --wait 120
  print=$(gpg --homedir "$work" --show-keys --with-colons strict.asc | awk -F: '$1 == "fpr" { print $10 }')
  cs key limits strict --as openpgp --compare always --permit "fingerprint:$print" --yes --wait 120
  lock_held
  cs key limits git --as sshsig --permit namespace:git --yes --wait 120
  cs key limits git --permit namespace:file --permit namespace:git --yes --wait 120
}
# The ring locks a key only when its people have proved their cards.
lock_held() {
  local person
  exits 4 key settings held --unlock request --yes --wait 3
  for person in ada bo cy; do as $person 0 inbox --card $person.card; done
  cs key settings held --unlock request --yes --wait 120
}

# ask_list NAME: the list NAME.conf waits for people.
ask_list() {
  exits 4 sign --list "$1.conf" --valid 168 --wait 0 --format json
  sed -n '/^{/,$p' "$work/said" | jq -nr input.id >"$1.id"
}
# compare NAME DIRECTORY PERSON...
compare() {
  local person
  for person in "${@:3}"; do as "$person" 0 approve "$(cat "$1.id")" --document "$2" --yes; done
}
write_list() {
  cat >"$1.conf" <<END
from = dist, to = $1/signed, evidence = $1/evidence, console = "https://console.example.org"
sign = [
  { files = ["**/*.txt", "*.bin"], as = openpgp, key = strict }
  { files = "Release", as = openpgp-clear, key = strict }
  { files = "*.rpm", as = rpm, key = strict }
  { files = "**/*.txt", key = people-main }
  { files = "*.bin", as = cms, key = people-main, certificate = "people-main.crt" }
  { files = "*.exe", as = authenticode, key = people-main, certificate = "people-main.crt" }
  { files = "*.jar", as = jar, key = people-main, certificate = "people-main.crt" }
  { files = "*.json", as = jws, key = people-main }
  { files = "*.intoto", as = dsse, bundle = true, key = people-main }
  { files = "Release", as = sshsig, namespace = git, key = git }
]
END
}

finish_list() {
  write_list finished
  ask_list finished
  compare finished dist ada bo
  cs sign --list finished.conf --wait 120
}

finish_second_round() {
  (cd finished/signed && sha256sum widget.rpm >SHA256SUMS)
  echo 'from = finished/signed, to = finished/signed, evidence = finished/evidence, after = finished.conf
sign = [ { files = "SHA256SUMS", as = openpgp, key = main } ]' >indexes.conf
  cs sign --list indexes.conf --wait 120
}

# The substitute has compared a copy, and bo has not.
substitute() {
  documents substituted
  as ada 0 card delegate ada --plain --to cy --until 1d
  ask substituted sign substituted --key people-main
  as cy 0 approve "$(cat substituted.id)" --for ada --document substituted --yes
  approve substituted bo
  cs sign substituted --key people-main --evidence --wait 120
}

replace_chain() {
  certify ca 'basicConstraints = critical, CA:TRUE' 'keyUsage = critical, keyCertSign, cRLSign'
  cs ca import ca.crt issuer.pem --key ca
  cs ca chain --key ca -o former.pem
  cs ca import ca.crt --key ca
}

# The script store.sh plays another host, whose files are in the directory store.
renew_backups() {
  local follower
  mkdir -p store
  cat >store.sh <<'END'
case $1 in *host=*) echo host=store ;; *) cd store && sh -c "$1" ;; esac
END
  cs backup amber basalt --renew --custodians ada,bo,cy --need 2 -o usb --yes --wait 120
  "$LAUNCHER" backup seal --follow --via 'sh store.sh' -o $named/renewed >"$work/follower" 2>&1 &
  follower=$!
  until_true 120 both_are_stored
  kill $follower
  wait $follower || true
}
both_are_stored() { grep -q 'basalt is in the store' "$work/follower" && json 'all(.state == "current")' "$countersign" backup list; }

# The second request has the lock of the key held.
ask_for_proof() {
  local proof=(backup verify store/amber-*.backup --ask --card bo.card --pin-file bo.pin)
  exits 4 "${proof[@]}"
  release_piece
  exits 4 "${proof[@]}" --piece ada.piece
  release_piece
}
release_piece() {
  sed -n 's/.*read them its words: //p' "$work/said" >proof.words
  as ada 0 backup release proof.request --words "$(cat proof.words)"
}

restore_basalt() {
  cs node kill basalt
  mv "$team/nodes/basalt" "$work/lost"
  cs backup restore store/basalt-*.backup --card ada.card --pin-file ada.pin --card bo.card --pin-file bo.pin --no-refresh --yes --wait 120
}

# One pause has ended, and the other lacks a second resumer.
pause_keys() {
  local person
  as cy 0 pause --key people-main --reason 'a false alarm' --yes
  for person in ada bo; do as $person 0 resume --key people-main --yes; done
  as cy 0 pause --key held --reason 'CI was stolen' --yes
  as ada 0 resume --key held --yes
}

# Ada has approved the list.
leave_list_waiting() {
  write_list waiting
  ask_list waiting
  compare waiting dist ada
}

# The files are signed, and their trusted comments wait.
leave_comments_waiting() {
  echo 'from = dist, to = comments/signed, evidence = comments/evidence
sign = [ { files = "**/*.txt", as = minisign, key = people-ed } ]' >comments.conf
  ask_list comments
  compare comments dist ada bo
  exits 4 sign --list comments.conf --valid 168 --wait 15
  ask_list comments
}

leave_consent_waiting() { ask relaxed key limits strict --compare optional --valid-for 7d --yes; }

stop_team() {
  cs pause --device amber --reason 'the site is closed'
  cs ring record --state team.state
  cs down
}

protect_nodes() {
  local node
  local -x SOFTHSM2_CONF=$named/softhsm.conf
  mkdir tokens
  echo "directories.tokendir = $PWD/tokens" >"$SOFTHSM2_CONF"
  new_pin token
  softhsm2-util --init-token --free --label site --so-pin 12345678 --pin "$(cat token.pin)"
  for node in basalt dock; do
    cs node protect $node --token "pkcs11:token=site?module-path=$softhsm" --token-pin-file token.pin --without-backup
  done
}

# The ring 'local' reaches record version 6 by an upgrade.
upgrade_local() {
  local -x COUNTERSIGN_RING=local
  cs up --one-process --devices 2 --threshold 2 --bits 2048 --heartbeat-sources 0 --wait 300
  cs ring upgrade --record-version 6 --yes --wait 120
  cs down
}

freeze found_team start_team make_inputs limit_keys finish_list finish_second_round substitute replace_chain renew_backups ask_for_proof \
  restore_basalt pause_keys leave_list_waiting leave_comments_waiting leave_consent_waiting stop_team protect_nodes upgrade_local
