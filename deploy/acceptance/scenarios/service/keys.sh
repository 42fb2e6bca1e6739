# shellcheck shell=bash disable=SC2154
# The same call opens old data after a rotation and a change of mechanism. A key leaves only if the ring allows it, and one is imported.
begin_as_demo
operate rotate '{"label": "invoices"}'
encrypts local:demo rotated.jwe
[ "$(header rotated.jwe kid)" != "$(header "$work/first.jwe" kid)" ] || fail "the rotation changed no key"
next_policy -e 's/^\( *invoices *\){ mechanism = A256GCM }/\1{ mechanism = A256CBC-HS512, former-mechanisms = [A256GCM], exportable = true, importable = true }/'
encrypts local:demo changed.jwe
[ "$(header changed.jwe enc)" = A256CBC-HS512 ] || fail "the mechanism is still $(header changed.jwe enc)"
for label in base/token base/wrap-encrypt; do must cs service key rotate $label; done
for output in "$work/first.jwe" rotated.jwe changed.jwe; do opens local:demo "$output"; done
says 0 '^invoices  *3  *current' cs service key list
must json '[.keys[].label] | unique == ["invoices"]' cs service key list --where user=local:demo --where function=decrypt --where from=billing --where type=invoice
for attribute in user=local:nobody base-function=mac; do must json '.keys == []' cs service key list invoices --where $attribute; done
refused 400 bad-request '/v1/admin/find-keys?colour=red' --config "$work/operator.conf"

# An older policy is refused, and one that is put into the service's directory has no effect after a restart.
says '[1-9]' serial cs service policy "$ring/policy.conf" --yes
cp "$ring/policy.conf" "$nodes/service/service/policy.conf"

jose jwk gen -i '{"kty": "EC", "crv": "P-256"}' -o recipient.jwk
jose jwk pub -i recipient.jwk -o recipient.pub.jwk
export_call=(/v1/admin/export --config "$work/operator.conf" --data '{"label": "invoices", "version": 3, "recipient": ""}')
refused 403 denied "${export_call[@]}"
must cs service key allow-export invoices 3 --to recipient.pub.jwk --yes
soon 0 '^200$' http "${export_call[@]}"
jq -j .jwe body | jose jwe dec -i - -k recipient.jwk -O "$work/exported.jwk"
jose jwe dec -i changed.jwe -k "$work/exported.jwk" | cmp - invoice

jose jwk gen -i '{"kty": "oct", "bytes": 32}' -o supplied.jwk
cs service key import-key >import.jwk
jose jwe enc -I supplied.jwk -k import.jwk -c -o supplied.jwe
must cs service key import invoices supplied.jwe --yes
encrypts local:demo imported.jwe
jose jwe dec -i imported.jwe -k supplied.jwk | cmp - invoice
