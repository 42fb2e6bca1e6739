#!/usr/bin/env bash
# Freezes one sample of every format that release 0.5.0 added: RELEASES=FOLDER freeze-0.5.0.sh ARCHIVE.tar.gz
# FOLDER/0.5.0 is a built checkout of the release, which writes everything. Version050SamplesIT and the scenario stored open the archive.
# Needs this checkout's built tests, jq, libsodium and openssl. The keys in the archive protect nothing.
version=0.5.0
# shellcheck source=deploy/acceptance/release/freeze-library.sh
. "$(dirname "$0")/freeze-library.sh"
# Some samples must name a directory.
builds=/var/tmp/countersign-builds
mkdir $builds
undo() { rm -r $builds; }
share_one_process

# The admin key has no dealer. People approve for the keys people-*, and machines for all else.
found_team() {
  local person key machines='threshold = 2, quorum = 2, agents = [ quay, dock ]'
  local people='threshold = 2, quorum = 2, agents = [ ada, bo, cy ], owner-consent = false'
  for person in ada bo cy; do
    new_pin $person
    as $person 0 card new $person
  done
  test_program agent.internal.CheapCards ada bo cy
  cat >ring.conf <<END
version = 4, ring = team, lead = amber
devices = [ { name = amber, address = "127.0.0.1:20901", split = off }, { name = basalt, address = "127.0.0.1:20902", split = off } ]
people = [ { name = ada, enrolment = ada.enrol }, { name = bo, enrolment = bo.enrol }, { name = cy, enrolment = cy.enrol } ]
administrator { enrolment = ada.enrol }
agents = [
  { name = quay, address = "127.0.0.1:20911", cards { amber = [ quay-1, quay-2 ] } }
  { name = dock, address = "127.0.0.1:20912", cards { basalt = [ dock-1, dock-2 ] } }
]
machines = [ { name = quay, approve-everything = true }, { name = dock, approve-everything = true } ]
coordinators = [ { name = coordinator, address = "127.0.0.1:20921", api = "127.0.0.1:20922" } ]
requesters = [ operator ]
keys = [
  { name = swa, type = ed25519, purpose = admin, $machines }
  { name = main, bits = 2048, purpose = document, $machines }
  { name = ed, type = ed25519, purpose = document, $machines }
  { name = built, type = ed25519, purpose = document, $machines }
  { name = ca, type = ed25519, purposes = [ x509, crl ], $machines }
  { name = people-main, bits = 2048, purpose = document, $people }
  { name = people-ed, type = ed25519, purpose = document, $people }
]
END
  cs ring ceremony run ring.conf --card ada.card --pin-file ada.pin --accept-roster
  cs up --one-process --non-interactive --wait 300
  cs connection --output team.connection
  certificate issuer /CN=Issuer
  echo 'extendedKeyUsage = codeSigning' >"$work/extensions"
  for key in {,people-}{main,ed}; do
    cs key public "$key" -o "team-$key.pem"
    openssl x509 -new -subj "/CN=$key" -force_pubkey "team-$key.pem" -CA issuer.pem -CAkey issuer.key -extfile "$work/extensions" -days 3650 -out "$key.crt"
  done
  # Its partial signatures have offsets from now on.
  cs key refresh main --yes --wait 120
}

make_inputs() {
  local name digest
  mkdir dist
  cp "$root"/deploy/admin/src/test/resources/io/countersign/client/internal/formats/{app.exe,boot.efi,setup.msi} \
    "$root"/deploy/client/src/test/resources/rpm/widget{,.src}.rpm dist
  for name in a b; do
    echo "the document $name" >dist/$name.txt
    digest=$(sha256sum <dist/$name.txt | cut -c1-64)
    jar --create --file dist/$name.jar -C dist $name.txt
    jq -n --arg d "$digest" '{_type: "https://in-toto.io/Statement/v1", subject: [{name: "app", digest: {sha256: $d}}],
      predicateType: "https://example.org/built", predicate: {}}' >dist/$name.intoto
    jq -n --arg d "sha256:$digest" '{critical: {identity: {"docker-reference": "example.org/app"}, image: {"docker-manifest-digest": $d},
      type: "cosign container image signature"}, optional: null}' >dist/$name.image
  done
  echo '{"sub": "ada"}' >dist/claims.json
  # Too large for a request to enclose.
  truncate -s 1100K dist/large.bin
}

# cases KEY: prints the name and the arguments of each way to sign with that key.
cases() {
  cat <<END
raw dist/a.txt
raw-batch dist/a.txt dist/b.txt
cms dist/a.txt --as cms --certificate $1.crt
cosign dist/a.image --as cosign
dsse dist/a.intoto --as dsse
dsse-batch dist/a.intoto dist/b.intoto --as dsse
jws dist/claims.json --as jws --typ JWT --certificate $1.crt
openpgp dist/a.txt --as openpgp
openpgp-batch dist/a.txt dist/large.bin --as openpgp --binary
openpgp-clear dist/a.txt --as openpgp-clear
rpm dist/widget.rpm --as rpm
rpm-batch dist/widget.rpm dist/widget.src.rpm --as rpm
sshsig dist/a.txt --as sshsig --namespace git
END
  if [[ $1 == *ed ]]; then
    echo 'minisign dist/a.txt --as minisign'
  else
    cat <<END
authenticode dist/app.exe --as authenticode --certificate $1.crt --description Widget
authenticode-batch dist/boot.efi dist/setup.msi --as authenticode --certificate $1.crt
cms-module dist/large.bin --as cms --no-attributes --certificate $1.crt
cms-pss dist/b.txt --as cms --pem --scheme pss --certificate $1.crt
jar dist/a.jar --as jar --certificate $1.crt
sigstore dist/b.txt --as sigstore
END
  fi
}
# each_case FOLDER KEY FUNCTION: calls the function with the case's own folder and its command, which that folder keeps too.
each_case() {
  local words folder
  while read -ra words; do
    folder=$1/${2#people-}-${words[0]}
    words=(sign "${words[@]:1}" --key "$2" --valid 168 --evidence --output "$folder/")
    mkdir -p "$folder"
    echo "${words[*]}" >"$folder/command"
    "$3" "$folder" "${words[@]}" </dev/null
  done < <(cases "$2")
}
sign_case() { cs "${@:2}" --wait 120; }
# The request has ada's approval, and waits.
ask_case() {
  local copy=$3
  [[ $1 != *-batch ]] || copy=dist
  exits 4 "${@:2}" --wait 0
  grep -oE '\b[0-9a-f]{64}\b' "$work/said" | tail -1 >"$1/id"
  as ada 0 approve "$(cat "$1/id")" --document "$copy" --yes
}

sign_all_formats() {
  local key
  for key in main ed; do
    cs key public $key --as openpgp --user-id 'Example <release@example.org>' -o $key.asc --wait 120
    each_case signed $key sign_case
  done
}

rebuild() {
  local node
  documents rebuilt
  cp rebuilt $builds
  for node in quay dock; do cs node configure $node --builds $builds; done
  cs key rebuilders built --yes --wait 120
  cs sign rebuilt --key built --as sshsig --evidence --wait 120
}

keep_copies() {
  cs ca init --key ca --subject 'CN=Frozen Root' -o root.pem
  cs backup amber --custodians ada,bo,cy --need 2 -o usb --yes --wait 120
  cs status
  cs ring record --state team.state
}

leave_waiting() {
  local key
  for key in people-{main,ed}; do each_case waiting "$key" ask_case; done
  cs down
}

# The ring 'local' takes a subject before record version 5, and is then upgraded. A card proposes a change, and a backup stays unfinished.
upgrade_local() {
  local -x COUNTERSIGN_RING=local
  cs up --one-process --devices 2 --threshold 2 --bits 2048 --heartbeat-sources 0 --people ada.enrol,bo.enrol,cy.enrol --wait 300
  cs connection --output local.connection
  documents early
  approved_locally sign early --as sshsig --evidence
  approved_locally ring upgrade --yes
  (cd $builds && exits 4 backup amber --custodians ada,bo,cy --need 2 -o usb --yes --wait 0)
  ask proposed key delete main --yes --card cy.card --pin-file cy.pin --connection local.connection
  cs down
}
approved_locally() {
  local person
  ask "$work/local" "$@"
  for person in ada bo; do as $person 0 approve "$(cat "$work/local.id")" --connection local.connection --yes; done
  cs "$@" --wait 120
}

# The ring 'sites' never runs. Its hosts write the files that they send to an administrator.
prepare_sites() {
  local -x COUNTERSIGN_RING=sites
  cat >sites.conf <<'END'
version = 4, ring = sites
sites = [ { name = fra, hosts = [ "127.0.0.1" ], port = 20930, approvers = true }, { name = ams, hosts = [ "127.0.0.1" ], port = 20940 } ]
people = [ { name = ada, enrolment = ada.enrol }, { name = bo, enrolment = bo.enrol } ]
keys = [ { name = swa, purpose = admin, type = ed25519 }, { name = main, purpose = document, type = ed25519 } ]
END
  cs ring ceremony run sites.conf --card ada.card --pin-file ada.pin --accept-roster
  cs ca acme validator --network 192.0.2.0/24 --resolver 127.0.0.1:20953
  cs node configure fra-approvers --builds $builds
  cs node welcome --output sites.welcome
  cs ring rebuild sites.welcome --lost ams-pulse --fingerprint "$(nodes=$COUNTERSIGN_HOME/rings/sites/nodes fingerprint fra)" --home "$work/ams"
  COUNTERSIGN_RING='' cs ring join --site lis --approvers --address 127.0.0.1 -o lis.join --home "$work/lis"
}

use_grant() {
  cs up --one-process --wait 300
  ask grant request grant --key people-ed --count 5 --valid-for 1d
  approve grant ada bo
  until_true 60 "$countersign" sign dist/b.txt --as openpgp --key people-ed --grant any --evidence -o granted.asc --wait 120
  cs down
}

# The release's library signs the card's proposal again as the operator, who accepts losing a key.
accept_loss() {
  cat >"$work/Losing.java" <<'END'
import io.countersign.protocol.evidence.SignedRequest;

class Losing {
  public static void main(String[] words) throws Exception {
    var request = io.countersign.protocol.evidence.Json.read("request", words[0].getBytes(), io.countersign.protocol.evidence.SigningRequest.class);
    var identity = io.countersign.deploy.local.internal.PartyFiles.identity(java.nio.file.Path.of(words[1]));
    System.out.println(SignedRequest.sign(request.withLoseKeys("main"), identity.publicKey().serial(), identity::sign).jws().text());
  }
}
END
  java -cp "$(product_path "$release")" "$work/Losing.java" \
    "$(jq -cR 'split(".")[1] | @base64d | fromjson | .requester = "operator"' "$COUNTERSIGN_HOME"/connections/*/proposer-cy/requests/*.jws)" \
    "$COUNTERSIGN_HOME/rings/local/client/keys" >losing.jws
}

freeze found_team make_inputs sign_all_formats rebuild keep_copies leave_waiting upgrade_local prepare_sites use_grant accept_loss
