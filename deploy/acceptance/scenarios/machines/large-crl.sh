# shellcheck shell=bash disable=SC2154
# The ring keeps a CA's state. A second requester finishes, lists and revokes; two revocations at once both hold; a very large CRL
# is signed, extended after a restart of the coordinator, reviewed and fetched. Then a renewal, and a key's limits.
other() { cs ca "$@" --home other; }
verify() { openssl verify -x509_strict -crl_check -CAfile root.pem -CRLfile "$@"; }

must cs member add-requester other --local --into "$PWD/other" --key ca
cs ca chain >root.pem
for name in one two three; do
  must openssl req -new -nodes -newkey ed25519 -keyout $name.key -out $name.csr -subj "/CN=$name.example.com"
done
says 0 one.pem cs ca issue one.csr --profile server -o one.pem
says 0 two.pem other issue two.csr --profile server -o two.pem

"$countersign" ca revoke one.pem -o first.crl >first.log 2>&1 &
says 0 second.crl "$countersign" ca revoke two.pem -o second.crl --home other
wait $! || fail "$(cat first.log)"
says 0 'CRL 3, entries: 2' cs ca crl --fetch

count=35000
[ -z "${FULL:-}" ] || count=100000
remember "crl_entries=$((count + 4))"
openssl rand -hex $((count * 16)) | fold -w 32 >serials
says 0 "CRL 4, entries: $((count + 2))" cs ca revoke --serials serials --allow-unknown --reason superseded --wait "$limit"
devices_know_crl ca.crl

# A request that has not ended survives in its pending file and in the coordinator.
says 4 'kept in three.pem.pending' cs ca issue three.csr --profile server -o three.pem --wait 0
says 6 'the profile changed' cs ca issue three.csr --profile client -o three.pem
restart_nodes coordinator
eventually cs ca chain
says 0 three.pem cs ca issue three.csr --profile server -o three.pem --wait "$limit"
# The root, its subordinate and these three.
must json '.certificates | length == 5' other list
says 0 'three.pem: OK' verify ca.crl three.pem
says 0 "CRL 5, entries: $((count + 3))" other revoke three.pem --reason key-compromise -o second.crl --wait "$limit"
says 0 'CRL 5' cs ca crl --fetch
must cmp ca.crl second.crl
for name in one two three; do says 2 'certificate revoked' verify ca.crl $name.pem; done

# Without enough approvals the next CRL waits, and an approver sees its one new entry.
stop_nodes agents-basalt agents-cobalt
last=(ca revoke --serial 0a:bc --allow-unknown --der)
id=$(cs "${last[@]}" --wait 1 2>said) && fail "it was signed without approvals"
says 0 'newly revoked: serial 0xabc' cs inbox "$id" --card "$nodes/agents-amber/keys/ada.p12" --pin-file "$nodes/agents-amber/keys/ada.pin"
start_nodes agents-basalt agents-cobalt
says 0 "CRL 6, entries: $crl_entries" cs "${last[@]}" --wait "$limit"

says 0 renewed.pem cs ca init --renew -o renewed.pem
other chain | cmp - renewed.pem
says 0 'one.pem: OK' openssl verify -x509_strict -CAfile renewed.pem one.pem

must cs key limits ca --permit dns:example.com --permit upn:corp.example.com --max-lifetime 90d
says 0 within.pem cs ca issue one.csr --profile server --san DNS:one.example.com --san UPN:one@corp.example.com -o within.pem
says 0 'UPN:*one@corp.example.com' openssl x509 -in within.pem -noout -ext subjectAltName
says 3 'user principal name' cs ca issue one.csr --profile client --san UPN:admin@example.com -o logon.pem
says 3 example.org cs ca issue one.csr --profile server --san DNS:www.example.org -o outside.pem
none "a pending file is left" find . -name '*.pending'
await_up ben dora
