#!/usr/bin/env bash
# Substitution certificates (M32), plain delegation (M33) and a role (M34), in a ring that needs two people. A long check.
# shellcheck source=deploy/acceptance/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=deploy/acceptance/held-lib.sh
. "$root/deploy/acceptance/held-lib.sh"
cd "$work"
umask 077

# delegate NAME OPTION...: prints the certificate's id.
delegate() {
  says 0 'can approve and refuse' at "$1" card delegate "$@"
  awk '$1 == "delegation" { print $2 }' said
}
# destroyed ID: the node's copy of the key for that certificate is gone.
destroyed() { grep -q '"wrapped":""' "$nodes/vault-1/held/delegations/$1.copy"; }
# signed FILE PATTERN: it gets a valid signature, whose evidence has the pattern.
signed() {
  says 0 '' "$countersign" sign "$1" --evidence --wait 120
  says 0 "$2" "$countersign" verify "$1" "$1.sig" --evidence "$1.evidence"
}

for name in a b c; do echo "the file $name" >$name; done
for person in ada bo cy dee; do echo "the PIN of $person" >$person.pin; done
for person in bo cy dee; do says 0 '' at $person card new $person; done
says 0 '' "$countersign" up --bits 2048 --devices 2 --threshold 2 --heartbeat-sources 0 --people bo.enrol,cy.enrol,dee.enrol --wait 300
cp "$COUNTERSIGN_HOME/rings/local/local.connection" team.connection
approved cy admin add-node vault-1 vault-2 --local --role agents
says 0 '' "$countersign" node invite vault-1 ada
says 0 '' at ada card new ada --held-at vault-1 --invitation ada.invitation
approved cy admin add-agent ada.enrol --device all --accept-enrolments

short=$(delegate ada --to cy --until 30s)
approved cy admin add-role desk --holders bo,cy --held-at vault-2
id=$(ask sign a)
until_true 90 destroyed "$short"
says 3 'ended\|expired' at cy approve "$id" --for ada
say "after its end date a delegation approved nothing, and the node had destroyed its copy"

joint=$(delegate ada --to bo,cy,dee --need 2 --until "$(date -u -d '+10 days' +%F)")
says 0 '' at dee approve "$id"
says 3 'dee already counts' at dee approve "$id" --for ada
says 4 '1 more of cy' at bo approve "$id" --for ada
says 4 '' "$countersign" sign a --wait 2
says 0 '' "$countersign" node kill vault-1
start vault-1
says 0 'acting    cy for ada' at cy approve "$id" --for ada
signed a 'cy and bo for ada, until'
say "M32: one of three delegates did not sign, two did, across a kill -9 of the node; dee did not count twice"

says 3 'add --plain' at dee card delegate dee --to bo --until 1d
plain=$(delegate dee --plain --to bo --until 1d)
says 3 'loop' at bo card delegate bo --plain --to dee --until 1d
id=$(ask sign b)
says 0 '' at bo approve "$id" --for dee
says 3 'bo already counts' at bo approve "$id" --for desk
says 0 '' at cy approve "$id" --for desk
signed b 'bo for dee, until'
grep -q 'cy as desk' said || fail "the evidence does not name the role's holder: $(cat said)"
say "M33, M34: a plain delegate and a role's holder made a quorum; bo did not count as both"

id=$(ask sign c)
says 0 '' at bo approve "$id" --for dee
says 0 'is revoked' at dee card revoke-delegation "${plain:0:8}"
says 0 '' at cy approve "$id"
says 4 '' "$countersign" sign c --wait 2
says 3 'revoked' at bo approve "$id" --for dee
say "a revoked delegation no longer counted, nor did the approval given under it"
says 0 'bo, cy can act as desk' at cy card share-role desk
says 0 'refused .* for desk' at bo refuse "$id" --for desk --reason "not this one"

once=$(delegate ada --to dee --until 1d --keys swa --count 1)
id=$(ask admin revoke-delegation "${joint:0:8}")
says 0 'also unlocks' at dee approve "$id" --for ada
destroyed "$once" || fail "the copy outlived its last use"
says 0 '' at bo approve "$id"
says 0 '' "$countersign" admin revoke-delegation "${joint:0:8}" --wait 120
until_true 60 destroyed "$joint"
say "a delegation for one request unlocked the admin key, for a record that revoked another"

last=$(delegate ada --to bo --until 1d)
says 0 '' "$countersign" node kill coordinator
at ada card revoke-delegation "$last" >said 2>&1 && fail "the revocation claims success without a coordinator: $(cat said)"
destroyed "$last" || fail "the node kept its copy: $(cat said)"
says 0 '' "$countersign" node start coordinator
until_true 120 at ada card revoke-delegation "$last"
say "a revocation destroyed the node's copy while the coordinator was down, and was completed later"
