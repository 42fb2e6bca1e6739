#!/usr/bin/env bash
# The ring keeps a CA's state: a second requester finishes, lists and revokes after the coordinator was killed, two revocations
# at once both hold, and a CRL of 100,000 entries is signed, extended, reviewed and fetched. Then a renewal, and a key's limits.
# shellcheck source=deploy/acceptance/lib.sh
. "$(dirname "$0")/lib.sh"
cd "$work"

# says STATUS TEXT COMMAND...: the command exits so, and its output has the text.
says() {
  local got=0
  "${@:3}" >said 2>&1 || got=$?
  { [ "$got" -eq "$1" ] && grep -qF -- "$2" said; } || fail "exit $got, want $1 and '$2': ${*:3}: $(cat said)"
}
ca() { "$countersign" ca "$@"; }
other() { ca "$@" --home "$work/other"; }
verify() { openssl verify -x509_strict -crl_check -CAfile root.pem -CRLfile "$@"; }
restart_coordinator() {
  expect 0 "$countersign" node kill coordinator >/dev/null
  expect 0 "$countersign" node start coordinator >/dev/null
  until_true 120 ca chain
}

"$countersign" up --bits 2048 --devices 3 --threshold 2 --heartbeat-sources 0 --wait 300 >said 2>&1 || fail "$(cat said)"
grep -v -e 'name = sub' -e 'name = tsa' "$root/deploy/acceptance/formats/keys.conf" >keys.conf
"$countersign" admin add-key keys.conf >said 2>&1 || fail "$(cat said)"
"$countersign" admin add-requester other --local --into "$work/other" --key ca >said 2>&1 || fail "$(cat said)"

says 0 root.pem ca init --subject 'CN=Example Root' -o root.pem
for name in one two three; do
  openssl req -new -nodes -newkey ed25519 -keyout $name.key -out $name.csr -subj "/CN=$name.example.com" 2>/dev/null
done
says 0 one.pem ca issue one.csr --profile server -o one.pem
says 0 two.pem other issue two.csr --profile server -o two.pem

# A request that has not ended survives in its pending file and in the coordinator.
says 4 'kept in three.pem.pending' ca issue three.csr --profile server -o three.pem --wait 0
says 6 'the profile changed' ca issue three.csr --profile client -o three.pem
restart_coordinator
says 0 three.pem ca issue three.csr --profile server -o three.pem --wait 120
[ "$(other list --format json | jq '.certificates | length')" -eq 4 ] || fail "the list: $(other list)"
say "a second requester sees all certificates after a restart"

ca revoke one.pem -o first.crl >first.log 2>&1 &
first=$!
says 0 second.crl other revoke two.pem -o second.crl
wait $first || fail "$(cat first.log)"
says 0 'CRL 2, entries: 2' ca crl --fetch
say "two revocations at once both hold"

openssl rand -hex 1600000 | fold -w 32 >serials
start=$SECONDS
says 0 'CRL 3, entries: 100002' ca revoke --serials serials --allow-unknown --reason superseded --wait 240
say "100,000 revocations: $((SECONDS - start)) s"
says 0 'three.pem: OK' verify ca.crl three.pem

restart_coordinator
start=$SECONDS
says 0 'CRL 4, entries: 100003' other revoke three.pem --reason key-compromise -o second.crl --wait 240
say "one more, after a restart: $((SECONDS - start)) s"
says 0 'CRL 4' ca crl --fetch
cmp ca.crl second.crl || fail "the two requesters have different CRLs"
for name in one two three; do says 2 'certificate revoked' verify ca.crl $name.pem; done

# Without enough approvals the next CRL waits, and an approver sees its one new entry.
for node in agents-basalt agents-cobalt; do expect 0 "$countersign" node kill $node >/dev/null; done
last=(revoke --serial 0a:bc --allow-unknown --der)
id=$(ca "${last[@]}" --wait 1 2>said) && fail "it was signed without approvals"
keys=$nodes/agents-amber/keys
says 0 'newly revoked: serial 0xabc' env COUNTERSIGN_CARD="$keys/ada.p12" COUNTERSIGN_PIN_FILE="$keys/ada.pin" "$countersign" inbox "$id"
say "$(grep '^content' said)"
expect 0 "$countersign" node start agents-basalt >/dev/null
says 0 'CRL 5, entries: 100004' ca "${last[@]}" --wait 240
expect 0 "$countersign" node start agents-cobalt >/dev/null

says 0 renewed.pem ca init --renew -o renewed.pem
other chain | cmp - renewed.pem || fail "the ring keeps the old root"
says 0 'one.pem: OK' openssl verify -x509_strict -CAfile renewed.pem one.pem

"$countersign" admin limits ca --permit dns:example.com --max-lifetime 90d >said 2>&1 || fail "$(cat said)"
says 0 within.pem ca issue one.csr --profile server -o within.pem
says 3 'example.org' ca issue one.csr --profile server --san DNS:www.example.org -o outside.pem
say "$(tail -1 said)"
[ -z "$(find . -name '*.pending')" ] || fail "a pending file is left"

expect 0 "$countersign" down
[ -z "$(leftovers)" ] || fail "left behind: $(leftovers)"
