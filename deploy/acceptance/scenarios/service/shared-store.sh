# shellcheck shell=bash disable=SC2154
# Two services of a second domain share PostgreSQL: tokens, ciphertexts and rotations of one work at the other, and not across domains.
# One is revoked, and the Java client fails over to the other. Last, the first domain moves to the database, and retires a version.
begin_as_demo
mv local:demo other-domain
must cs node add crypto-1 crypto-2 --local --role service --domain shared --key main \
  --database-url "$db_url" --database-password-file "$db_password" --yes
requester=$(grep -o -m1 '"ring:[^"]*"' "$ring/policy.conf")
sed -e 's/^domain = main/domain = shared/' -e "s/\"local:archive\"/$requester/" \
  -e 's/^\( *invoices *{ mechanism = A256GCM\)/\1, importable = true/' "$ring/policy.conf" >shared.conf
must cs service policy shared.conf --yes
cp shared.conf "$work"
for node in crypto-1 crypto-2; do
  eventually health '.policy == 1'
  must cs service unseal --node $node --wait "$limit"
done

head -c 18 /dev/urandom | base64 >password
must cs service user add demo --config "$nodes/crypto-1/node.conf" --password-file password
node=crypto-1
logon local:demo "$(cat password)"
encrypts local:demo first.jwe
node=crypto-2
opens local:demo first.jwe
call local:demo decrypt billing archive invoice "$work/first.jwe" 422
shows '.code == "decryption-failed"'
refused 401 token-invalid /v1/do -H @other-domain --data @call.json

must cs service key rotate invoices --node crypto-1
both_have_rotated() {
  node=crypto-1 encrypts local:demo one.jwe
  node=crypto-2 encrypts local:demo two.jwe
  [[ $(header one.jwe kid) == invoices:2-* && $(header two.jwe kid) == "$(header one.jwe kid)" ]]
}
eventually both_have_rotated
node=crypto-1
opens local:demo two.jwe

must cs member revoke crypto-1 --yes
eventually health '.state == "sealed" and (.reason | test("revoked"))'
cat "$nodes"/crypto-[12]/service/tls.pem >both.pem
must cs service 'do' decrypt "${invoices[@]}" first.jwe -o certified --service "$(url_of crypto-1),$(url_of crypto-2)" --trust both.pem \
  --certificate "$ring/client/keys/tls.p12" --password-file "$ring/client/keys/tls.passphrase"
must cmp certified invoice
must cs member revoke crypto-2 --yes
cp two.jwe "$work/shared.jwe"
stop_nodes crypto-1 crypto-2
rm -r "$nodes"/crypto-[12]

# The current key of 'invoices' is imported and the token's key is random, so only a copy of the store gives them.
node=service
encrypts other-domain embedded.jwe
cp "$db_password" "$nodes/service/database.password"
cat >>"$nodes/service/node.conf" <<END
service.database { url = "$db_url", user = countersign, password-file = "database.password" }
service.keys.move-store = true
END
restart_nodes service
eventually health '.state == "sealed"'
operate unseal
eventually health .ready
absent "$nodes/service/service/store"
for output in embedded.jwe "$work/first.jwe"; do opens other-domain "$output"; done

next_policy -e '/^ *invoices *{/s/importable = true/&, min-version = 2/' </dev/null
call other-domain decrypt billing archive invoice "$work/first.jwe" 422
shows '.code == "key-retired"'
answers 200 /v1/admin/keys --config "$work/operator.conf"
shows '[.keys[] | select(.state == "retired") | .version] == [1]'
