# shellcheck shell=bash disable=SC2154
# Two coordinators lose their journals. The ring stops and says why. Its new group has the third's history, and no open request or token.
eventually can_fail_over "${coordinators[@]}"
file=$(document)
id=$(ask sign "$file")
approve "$id" ada
kill_nodes second third
rm -r "${nodes:?}"/{second,third}/journal
start_nodes second third
soon '[1-9]' 'node regroup' cs status

says 1 'no coordinator of the ring' cs node regroup second --from amber
for name in second coordinator; do says 0 'Lost: open requests' cs node regroup $name --from coordinator --yes; done
eventually can_fail_over "${coordinators[@]}"
await_up amber basalt cobalt
says '[23]' 'request has ended\|request:ended' at bo approve "$id" --yes
says 0 "${id:0:8}" cs request list --state refused
says 0 '^401$' token_status "$work/kept.token"
says 0 uncollected cs request list --state signed
says 0 'CRL 1, entries: 1' cs ca crl --key ca --fetch
file=$(document)
approved sign "$file"
verifies_ed25519 "$file" "$public_key"
stop_ring
