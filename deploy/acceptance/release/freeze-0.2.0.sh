#!/usr/bin/env bash
# Freezes one sample of every format that release 0.2.0 added: RELEASES=FOLDER freeze-0.2.0.sh ARCHIVE.tar.gz
# FOLDER/0.2.0 is a built checkout of the release, which writes everything. Version020SamplesIT opens the archive.
# Needs jq, node and openssl. The keys in the archive protect nothing.
version=0.2.0
# shellcheck source=deploy/acceptance/release/freeze-library.sh
. "$(dirname "$0")/freeze-library.sh"

# Machines approve for swa, ca and the service's keys, so most changes need no person. Only people approve for main and locked.
found_team() {
  local person key
  for person in ada bo cy; do
    new_pin $person
    as $person 0 card new $person
  done
  cat >ring.conf <<'END'
version = 2, ring = team, lead = amber
devices = [ { name = amber, address = "127.0.0.1:20601" }, { name = basalt, address = "127.0.0.1:20602" } ]
people = [
  { name = ada, enrolment = ada.enrol, title = "Release manager" }
  { name = bo, enrolment = bo.enrol }
  { name = cy, enrolment = cy.enrol }
]
administrator { enrolment = ada.enrol }
agents = [
  { name = quay, address = "127.0.0.1:20611", cards { amber = [ quay-1, quay-2 ] } }
  { name = dock, address = "127.0.0.1:20612", cards { basalt = [ dock-1, dock-2, robot ] } }
]
machines = [
  { name = quay, approve-everything = true }
  { name = dock-1, approve-everything = true }
  { name = dock-2, approve-everything = true }
  { name = robot, rules = [] }
]
coordinators = [ { name = coordinator, address = "127.0.0.1:20621", api = "127.0.0.1:20622" } ]
requesters = [ operator ]
keys = [
  { name = swa, purpose = admin, bits = 2048, threshold = 2, quorum = 2, agents = [ quay, dock ] }
  { name = main, purposes = [ document, jws ], bits = 2048, threshold = 2, quorum = 2, agents = [ ada, bo, cy ], owner-consent = false }
  { name = locked, purpose = document, bits = 2048, threshold = 2, quorum = 2, agents = [ ada, bo, cy ], owner-consent = false
    unlock = arming, chained = true, veto = true }
]
END
  cs ceremony run ring.conf --card ada.card --pin-file ada.pin --accept-roster
  cs up --wait 300
  cs connection --output team.connection
  cat >keys.conf <<'END'
version = 2, ring = team, lead = basalt
keys = [
  { name = ca, purposes = [ x509, crl, ocsp ], bits = 2048, threshold = 2, quorum = 2, agents = [ quay, dock ] }
  { name = releases, purpose = licence, bits = 2048, threshold = 2, quorum = 2, agents = [ quay, dock ] }
]
END
  cs admin add-key keys.conf
  cs admin limits ca --permit dns:example.com
  for key in main locked ca releases; do "$countersign" key public $key >"team-$key.pem"; done
  echo 'version = 1, rules = [ { requesters = [ operator ], keys = [ ca ], purposes = [ crl ], names = [ "*" ], per-hour = 20 } ]' >rules.conf
  cs admin rules robot rules.conf
  cs node new ci --role requester --home ci
  cs admin add-requester ci.join --key main --person cy --accept-enrolments
}

run_service() {
  certificate maker /CN=maker
  certificate P-1 /serialNumber=P-1 -CA maker.pem -CAkey maker.key -addext basicConstraints=critical,CA:FALSE
  cat >"$work/unwrap.conf" <<'END'
version = 2, ring = team, lead = basalt
keys = [ { name = unwrap-main, purpose = unwrap, bits = 2048, threshold = 2, quorum = 2, agents = [ quay, dock ] } ]
END
  cs admin add-key "$work/unwrap.conf"
  cs up --service --wait 300
  sed -e 's/^serial = 1/serial = 2/' -e 's/^labels {/&\n  bare { mechanism = A256GCM }/' \
    -e 's/^rules = \[/&\n  { who = billing, op = [encrypt, decrypt], from = billing, to = billing, type = invoice, label = bare, managed = false }/' \
    "$team/policy.conf" - >policy.conf <<END
manufacturers { maker = "$(openssl x509 -in maker.pem -outform der | base64 -w0)" }
products { pump { licence-key = releases, manufacturers = maker, publishers = "ring:operator" } }
END
  cs admin policy policy.conf --yes
  documents invoice
  echo '{"order":17}' >order
  until_true 60 "$countersign" 'do' encrypt --from billing --to billing --type invoice invoice -o invoice.bare
  local archived=(--from billing --to archive)
  cs 'do' encrypt "${archived[@]}" --type invoice invoice -o invoice.enc
  cs service rotate invoices
  cs 'do' encrypt "${archived[@]}" --type invoice invoice -o invoice.rotated
  cs 'do' translate --from billing --to partner --type invoice invoice.enc -o invoice.partner
  cs 'do' sign "${archived[@]}" --type invoice invoice -o invoice.sig
  cs 'do' mac "${archived[@]}" --type order order -o order.mac
  cs 'do' encrypt "${archived[@]}" --type backup invoice -o invoice.ecdh
  # One byte more than fits into a single JWE.
  head -c 1048577 /dev/zero >"$work/zeros"
  cs 'do' encrypt "${archived[@]}" --type backup "$work/zeros" -o zeros.enc
  openssl pkey -in P-1.key -pubout -out "$work/recipient.pem"
  cs admin export-key partner-invoices 1 --to "$work/recipient.pem" --yes
}

publish_release() {
  documents firmware
  tar -cf pump.tar --owner=0 --group=0 --numeric-owner firmware
  cs release pump.tar --product pump --version 1.0 --until 365d -o pump.bundle
  cs release latest pump.bundle --until 30d -o pump.latest
  cs release trust -o trust.jwks
  cs service trust trust.jwks
  cs service publish pump.bundle --latest pump.latest
  cs service deliver pump --to P-1.pem -o pump.delivery
  cs install pump.bundle --trust trust.jwks --into installed
}

run_ca() {
  local host
  cs ca init --key ca --subject 'CN=Frozen Root' -o root.pem
  for host in www old; do
    openssl req -new -key P-1.key -subj "/CN=$host.example.com" -addext "subjectAltName=DNS:$host.example.com" -out "$work/$host.csr"
    cs ca issue "$work/$host.csr" --key ca --profile server -o $host.pem
  done
  cs ca revoke old.pem --key ca --reason key-compromise -o ca.crl
}

# dee's key and the role desk are held at nodes. eve's is locked by wrong PINs, and has one of the two consents that unlock it.
hold_keys() {
  local person
  for person in dee eve; do
    new_pin $person
    cs node invite quay $person
    as $person 0 card new $person --held-at quay --invitation $person.invitation
    rm $person.invitation
  done
  cs node invite quay fay --days 30
  cs admin add-agent dee.enrol --device all --key main --accept-enrolments
  cs admin add-agent eve.enrol --device amber --key ca --accept-enrolments
  cs admin add-role desk --holders bo,cy --held-at dock --key main
  for _ in 1 2 3 4 5; do as eve 1 card enrol --force --pin-file bo.pin; done
  as bo 4 card unlock eve
}

delegate() {
  as dee 0 card delegate dee --to bo,cy --need 2 --until 300d
  as ada 0 card delegate ada --plain --to cy --until 300d
  as bo 0 card delegate bo --plain --to ada --until 300d
  awk '$1 == "delegation" { print $2 }' "$work/said" >revoked-delegation.id
  as bo 0 card revoke-delegation "$(cat revoked-delegation.id)"
  cs admin revoke-delegation "$(cat revoked-delegation.id)"

  documents substituted represented refused
  ask substituted sign substituted
  as bo 4 approve "$(cat substituted.id)" --for dee
  as cy 0 approve "$(cat substituted.id)" --for dee
  approve substituted ada
  cs sign substituted --evidence
  ask represented sign represented
  as cy 0 approve "$(cat represented.id)" --for ada
  as bo 0 approve "$(cat represented.id)" --for desk
  cs sign represented --evidence
  ask refused sign refused
  as cy 0 refuse "$(cat refused.id)" --for ada --reason 'not this one'
  cs cancel "$(cat refused.id)"
}

sign_in_bulk() {
  documents first second granted
  ask batch sign first second
  approve batch ada bo
  cs sign first second --evidence
  ask ended-grant grant --count 5 --purpose document
  approve ended-grant ada bo
  cs grant end "$(cat ended-grant.id)"
  ask grant grant --count 2 --valid 168 --purpose document
  approve grant ada bo
  cs sign granted --grant "$(cat grant.id)" --evidence
}

unlock() {
  documents unlocked
  ask unlock unlock locked
  approve unlock ada bo
  cs unlock locked
  ask unlocked sign unlocked --key locked
  approve unlocked ada bo
  cs sign unlocked --key locked --evidence
}

# enrol NAME OPTION...
enrol() {
  cs agent invite "$@" --node quay
  browse "$1" enrol "$(grep -o '#/enrol/.*' "$work/said")"
}

use_console() {
  local person
  cs agent invite zoe --viewer --node quay --days 30
  grep -o '#/enrol/.*' "$work/said" >zoe.link
  start_console
  enrol uma --device basalt
  cs agent consent uma --propose --key main <uma.consent
  browse uma new-keys
  for person in vic wes xia; do enrol $person --viewer; done
  cs agent consent vic <vic.consent
  browse vic new-keys
  browse vic wrong-code
  stop_console
}

# A device deletes its resharing journal when the order ends, so the last state before that is kept.
refresh() {
  local command shares=$team/nodes/amber/shares file
  mkdir -p resharing
  cs admin refresh releases --wait 120 &
  command=$!
  while kill -0 $command 2>/dev/null; do
    for file in "$shares"/*.reshare "$shares/automatic-record.unsigned"; do ln -f "$file" resharing/ 2>/dev/null || true; done
    sleep 0.02
  done
  wait $command
  jq -e '.candidates[0].signature != ""' resharing/*.reshare >/dev/null || fail "the journal was missed: run this again"
}

# The backups need the consent of the key ca. The home 'rescue' has asked the custodians for their pieces.
back_up() {
  local person words
  cs admin key-settings ca --owner-consent
  cs admin refresh ca --every 3650d
  cs backup amber basalt --custodians ada,bo,cy --need 2 -o usb --yes --wait 120
  cs backup basalt --standby cy.enrol --accept-enrolments -o usb --yes --wait 120
  sed -n 's/.*sha256 = "\(.*\)".*/\1/p' "$team/nodes/amber/node.conf" >team.fingerprint
  exits 4 restore usb/amber-*.backup --fingerprint "$(cat team.fingerprint)" --home rescue
  words=$(grep -oE '([a-z]{5} ){7,}[a-z]{5}' "$work/said")
  for person in ada bo; do as $person 0 backup release restore.request --words "$words"; done
}

# Each of the three needs one more decision. The last three commands leave notes that the stopped node has not yet read.
leave_waiting() {
  documents waiting third fourth
  echo '{"sub":"frozen"}' >claims
  ask waiting sign waiting --valid 168
  approve waiting ada
  as bo 4 approve "$(cat waiting.id)" --for dee
  ask waiting-batch sign third fourth --valid 168
  approve waiting-batch ada
  ask claims sign claims --as jws --valid 168
  approve claims ada
  cs down
  cs card destroy eve --yes
  cs agent consent wes <wes.consent
  cs agent erase xia --yes
}

# No command stores an unlock offer, so the release's classes sign one for amber's lock.
write_offer() {
  cat >"$work/Offer.java" <<'END'
import com.fasterxml.jackson.databind.JsonNode;
import io.countersign.deploy.config.*;
import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.internal.unlock.*;
import io.countersign.protocol.thresholdrsa.Capsule;
import java.nio.file.*;

class Offer {
  public static void main(String[] folder) throws Exception {
    JsonNode lock = Json.read("lock", Files.readAllBytes(Path.of(folder[0], "shares/locked.lock")), JsonNode.class);
    NodeKeys keys = NodeKeys.open(NodeConfigReader.read(Path.of(folder[0], "node.conf")), java.time.Clock.systemUTC());
    UnlockGroup group = Json.read("lock", Json.write(lock.get("group")), UnlockGroup.class);
    Capsule capsule = Json.read("lock", Json.write(lock.get("capsule")), Capsule.class);
    String offer = UnlockOffer.sign(group, lock.get("counter").asLong(), capsule, keys.agreement(), keys.identity(), Engines.best()).text();
    Files.writeString(Path.of("locked.offer"), offer);
  }
}
END
  java -cp "$release/deploy/target/lib/*" "$work/Offer.java" "$team/nodes/amber"
}

# A ring of machines goes through records of versions 1, 2 and 3, and fills the policy lists that team leaves empty.
# Its last record names the release's build, so only its records and evidence are kept.
move_through_versions() {
  local -x COUNTERSIGN_RING=robots
  local jar tarball=$work/countersign-0.2.0
  mkdir robots
  cs up --bits 2048 --devices 2 --threshold 2 --heartbeat-sources 0 --wait 300
  cs admin purposes main document jws --yes
  documents robots/document
  cs sign robots/document --evidence
  cs admin manufacturer add maker maker.pem --card-model 'Key 5=FIPS 140-3'
  cs admin manufacturer remove maker
  cs admin add-agent bo.enrol cy.enrol --device amber --accept-enrolments
  cs admin class add clerks --device amber --quorum 2 --key main
  cs admin manufacturer add maker maker.pem --card-model 'Key 5=FIPS 140-3'
  cs backup basalt --standby cy.enrol --accept-enrolments -o "$work/standby" --yes --wait 120
  cs node kill basalt
  until_true 120 "$countersign" restore "$work"/standby/* --card cy.card --pin-file cy.pin --replace --no-refresh --yes --wait 120
  cs join --device garnet --address 127.0.0.1:20631 --home "$work/garnet"
  mkdir -p "$tarball"/{bin,lib}
  cp "$countersign" "$tarball/bin"
  for jar in "$release"/deploy/target/{deploy-*,lib/*}.jar; do cp "$jar" "$tarball/lib"; done
  tar -cf - -C "$work" countersign-0.2.0 | gzip -1 >"$tarball.tar.gz"
  cs admin software "$tarball.tar.gz" --yes
  cs down
  cp -r "$COUNTERSIGN_HOME/rings/robots/nodes/coordinator/records" robots/records
  rm -r "$COUNTERSIGN_HOME/rings/robots" "$COUNTERSIGN_HOME"/ceremonies/robots-*
}

freeze found_team run_service publish_release run_ca hold_keys delegate sign_in_bulk unlock use_console refresh back_up leave_waiting \
  write_offer move_through_versions
