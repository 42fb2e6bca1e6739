#!/usr/bin/env bash
# Follows theft.md on the combined ring, under the package's units. The thief at par takes over with their standby, forges
# an access token, and writes an event that cannot be read. The cure empties the journals, so the check also looks for what must come back.
# Needs root, and `mvn -Pdist -DskipTests package`.
# shellcheck disable=SC2154 # The libraries set the variables.
# shellcheck source=../library/sites.sh
. "$(dirname "$0")/../library/sites.sh"
for part in combined cures mishaps troubles stolen-host; do
  # shellcheck source=/dev/null
  . "$(dirname "$0")/../library/sites-$part.sh"
done

as_person() { quick "$1" "countersign $2 --card $1.card --connection team.connection"; }

# The coordinators get a CA's chain, a certificate, a revocation and a pause. They have an OpenPGP certificate and receipts from the set-up.
fill_the_journal() {
  on user@ada 'openssl req -new -newkey ed25519 -nodes -keyout leaf.key -subj /CN=leaf.example.org -addext subjectAltName=DNS:leaf.example.org -out leaf.csr' 2>/dev/null
  approved "ca init --key ca --subject 'CN=Example Root' -o root.pem"
  approved 'ca issue leaf.csr --key ca --profile server -o leaf.pem'
  approved 'ca revoke leaf.pem --key ca'
  as_person dee 'pause --key ca --reason audit --yes' >/dev/null
  quick ada 'countersign key public packages --as openpgp' >"$work/packages.asc"
  stage "the journal has a CA and a pause"
}

pause_is_back() { status | jq -e '.pauses | any(.name == "ca")' >/dev/null || ! sleep 2; }
receipts_are_back() { status | jq -e '.copies | length > 0 and all(.state == "current")' >/dev/null || ! sleep 2; }
# It runs before the replacement, which makes new backups.
end_the_pause() {
  local person
  until_true 60 pause_is_back
  until_true 60 receipts_are_back
  for person in ben cy; do as_person $person 'resume --key ca --yes' >"$typed_log" 2>&1 || fail "$person cannot resume: $(cat "$typed_log")"; done
  stage "the pause and the receipts are back"
}

# Ada's machine forgets its copy of the OpenPGP certificate, so that the coordinators' is read.
require_all_back() {
  local serial
  on user@ada 'find .countersign -name "openpgp-*.pgp" -print -delete | grep . >/dev/null'
  quick ada 'countersign key public packages --as openpgp' | cmp - "$work/packages.asc" || fail "the OpenPGP certificate has not come back"
  serial=$(on user@ada 'openssl x509 -in leaf.pem -noout -serial' | cut -d= -f2)
  quick ada 'countersign ca list --key ca' | has_line leaf.example.org || fail "the certificate has not come back"
  on user@ada 'openssl req -new -newkey ed25519 -nodes -keyout next.key -subj /CN=next.example.org -addext subjectAltName=DNS:next.example.org -out next.csr' 2>/dev/null
  approved 'ca issue next.csr --key ca --profile server -o next.pem'
  on user@ada 'openssl verify -CAfile root.pem next.pem' >/dev/null || fail "the CA's chain has not come back"
  quick ada 'countersign ca crl --key ca --fetch -o now.crl' >/dev/null
  on user@ada 'openssl crl -in now.crl -CAfile root.pem -noout -text' | has_line "$serial" || fail "the revocation has not come back"
  stage "the OpenPGP certificate and the CA's data are back"
}

start_combined_ring
fill_the_journal
steal_and_cure par end_the_pause
require_all_back
