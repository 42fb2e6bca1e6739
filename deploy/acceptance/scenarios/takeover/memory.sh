# shellcheck shell=bash disable=SC2154
# All that only coordinators know is still there after a takeover.
eventually can_fail_over "${coordinators[@]}"
# These come first, because people approve all that is open.
must openssl req -new -nodes -newkey ed25519 -keyout www.key -out www.csr -subj /CN=www.example.com -addext subjectAltName=DNS:www.example.com
approved ca issue www.csr --key ca --profile server -o www.pem
approved ca revoke www.pem --key ca
for name in uncollected cancelled withdrawn first second third; do echo "$name" >"$name"; done
uncollected=$(ask sign uncollected) cancelled=$(ask sign cancelled) withdrawn=$(ask sign withdrawn)
approve "$uncollected" ada bo
soon 0 "${uncollected:0:8}" cs request list --state signed
must cs request cancel "$cancelled"
approve "$withdrawn" ada
must at ada request withdraw "$withdrawn"
grant=$(ask request grant --count 2 --valid-for 2h)
approve "$grant" ada bo
must cs sign first --grant "$grant" --wait "$limit"
must cs member token create kept --output "$work/kept.token"
must cs member token create ended
must cs member token end ended
says 0 '^stopped: key ca' at cy pause --key ca --reason 'before the takeover'

kill_serving
must cs sign uncollected --wait "$limit"
verifies_ed25519 uncollected "$public_key"
says '[23]' 'request has ended\|request:ended' at ada approve "$cancelled" --yes
says 0 "${cancelled:0:8}" cs request list --state refused
approve "$withdrawn" bo
says 4 '' cs sign withdrawn --wait 3
must cs sign second --grant "$grant" --wait "$limit"
says 3 'used up, 2 of 2' cs sign third --grant "$grant"
says 0 '^200$' token_status "$work/kept.token"
says 0 '^401$' token_status ended.token
says 0 'revoked.*www.example.com' cs ca list --key ca
says 0 'CRL 1, entries: 1' cs ca crl --key ca --fetch
says 0 'before the takeover' at ada status
says 0 uncollected cs request list --state signed
must cs request cancel "$withdrawn"
for name in ada bo; do must at $name resume --key ca --yes; done
start_nodes "$killed"
