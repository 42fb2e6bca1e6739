#!/usr/bin/env bash
# A server-held card from its creation to its destruction, with a check for each of P1 to P7. It needs gdb. A long check.
# shellcheck source=deploy/acceptance/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=deploy/acceptance/held-lib.sh
. "$root/deploy/acceptance/held-lib.sh"
cd "$work"
umask 077
command -v gdb >/dev/null || fail "gdb is missing: install the package gdb"

# uses STATUS PATTERN PIN: one signature of ada's card, which needs no coordinator.
uses() { says "$1" "$2" at ada card enrol --force --pin-file "$3.pin"; }
pid() { pgrep -f "java.*$nodes/$1/node.conf" | head -1; }
# random NODE: the random number under which it stores ada's key.
random() { grep -o '"random":"[^"]*"' "$nodes/$1/held/$serial.key"; }
# scan ARGUMENT...: searches for the private exponent and the P-256 scalar, which it unwraps with ada's card and PIN.
scan() { ring_java io.countersign.deploy.guards.SecretScan --held ada.card ada.pin "$nodes/vault-1" "$@"; }

for person in ada bo cy wrong new; do echo "the PIN of $person" >$person.pin; done
for person in bo cy; do says 0 '' at $person card new $person; done
says 0 '' "$countersign" up --bits 2048 --devices 2 --threshold 2 --heartbeat-sources 0 --people bo.enrol,cy.enrol --wait 300
cp "$COUNTERSIGN_HOME/rings/local/local.connection" team.connection
approved cy admin add-node vault-1 vault-2 --local --role agents

says 1 'node invite' at ada card new ada --held-at vault-1
says 0 '' "$countersign" node invite vault-1 ada
says 0 'held    at vault-1' at ada card new ada --held-at vault-1 --invitation ada.invitation
serial=$(awk '$1 == "serial" { print $2 }' said)
says 1 'invitation' at ada card new ada --held-at vault-1 --invitation ada.invitation --card again.card --output again.enrol
approved cy admin add-agent ada.enrol --device all --accept-enrolments
say "an invitation gave one card, and the ring enrolled it"

says 3 'admin allow-copy' at ada card copy --to vault-2
before=$(random vault-1)
approved ada admin allow-copy ada --to vault-2
says 0 'person ada, key held at vault-1 and vault-2' "$countersign" admin members
say "P2: the card approved a record, and so unlocked the admin key"
[ "$(random vault-1)" != "$before" ] || fail "the random number did not change"
say "P5: the node wrapped the key again under a fresh random number"

echo "to be refused" >bad
says 0 '' at ada refuse "$(ask sign bad)" --reason "not this one"
says 4 'ada declined: not this one' "$countersign" sign bad --wait 1
says 0 'held at vault-1, vault-2' at ada card copy --to vault-2
[ "$(random vault-2)" != "$(random vault-1)" ] || fail "the copies share a random number"

# The core includes libcrypto's secure memory, which the kernel would leave out.
gdb -nx -batch -iex 'set auto-solib-add off' -p "$(pid vault-1)" -ex 'set dump-excluded-mappings on' -ex 'gcore core' -ex detach >gdb.log 2>&1 || true
grep -q '^Saved corefile' gdb.log || fail "no core: $(tail -3 gdb.log)"
say "took a core of the idle node"
says 0 'no prime' ring_java io.countersign.deploy.guards.FactorScan ada.enrol ada.card "$nodes"/vault-{1,2} core
say "P1, P4: the card, both nodes' folders and the idle node's core have $(cat said)"
says 0 ': all found' scan plant planted.bin
says 0 'found: none' scan none PRIVATE_EXPONENT,AGREEMENT_KEY ada.card "$nodes"/vault-{1,2} core
rm core planted.bin
say "P1, P4: nor do they have the private exponent or the P-256 scalar:$(tr -s ' ' <said)"

for left in 4 3 2; do uses 1 "$left tries left" wrong; done
says 0 '' "$countersign" node kill vault-1
echo "to be signed" >good
approved ada sign good
"$countersign" key public main >main.pem
openssl dgst -sha256 -verify main.pem -signature good.sig good >/dev/null || fail "the signature"
say "P7: with the first node down, the copy approved"

says 0 '' "$countersign" node kill vault-2
uses 2 'cannot be reached' ada
says 0 'no node could check' at ada card pin --new-pin-file new.pin
start vault-1
uses 1 '1 try left' wrong
uses 1 'locked' wrong
uses 2 'card unlock' new
says 4 'next approver' at bo card unlock ada
says 2 'at vault-1.*usable' at cy card unlock ada
uses 0 '' new
say "P3: the PIN changed with both nodes down; five wrong PINs locked across a restart, and two approvers unlocked"

uses 1 'wrong PIN' ada
says 0 '' "$countersign" node kill vault-1
says 0 '' at ada card pin --pin-file wrong.pin --new-pin-file cy.pin
start vault-2
says 0 'PIN is changed' at ada card pin --pin-file new.pin --new-pin-file ada.pin
uses 0 '' ada
say "P3: a used PIN change ended the old PIN, and a mistyped old PIN did not ruin the card"

says 0 'destroyed at vault-1, vault-2' "$countersign" card destroy ada
start vault-1
uses 1 'vault-1: .*destroyed.*vault-2: .*destroyed' ada
says 0 'held key of ada: at vault-2.*destroyed' "$countersign" doctor --all
say "P6: one command without the card ended both copies, one of them at a node that was down"
