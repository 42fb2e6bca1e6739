# shellcheck shell=bash disable=SC2154
# certbot and lego obtain, renew and revoke while a device is down, and a server that turns hostile gets nothing.
remember "acme=$(free_address)" "publisher=$(free_address)" "resolver=$(free_address)" "challenges=$(free_address)"
remember "directory=https://localhost:${acme#*:}/directory" "acme_tls=$nodes/../client/acme/acme/tls.pem"
dns=$(free_address) alpn=$(free_address) site=$(free_address) fooled=$(free_address)
start_nodes basalt
says 1 'no ACME key' cs serve acme --new-binding
must cs up --acme --non-interactive --wait "$limit"
# The trial's own address may be taken on this machine.
must cs key limits acme-root --clear all --yes
must cs key limits acme --permit dns:test --permit dns:localhost --permit ip:192.0.2.0/24 --permit "url:http://$publisher" --exclude dns:secret.test --yes
says 3 'an ACME key' cs key limits acme --clear all --yes
validators=("$nodes"/*/validator.conf)
for file in "${validators[@]}"; do printf 'resolver = "%s"\nhttp-port = %s\ntls-port = %s\n' "$resolver" "${challenges#*:}" "${alpn#*:}" >>"$file"; done
says 0 'authority acme: .*acme.crl has no CRL.*serve ca --key acme' cs status
run_node dns pebble-challtestsrv -dns01 "$resolver" -management "$dns" -http01 '' -https01 '' -tlsalpn01 '' -defaultIPv4 127.0.0.1 -defaultIPv6 ''
start_acme
{ curl -fs "http://$publisher/acme.cer" | openssl x509 -inform DER && cat "$nodes/../acme-root.pem"; } >"$work/acme-chain.pem"
# The exit code of doctor tells nothing here, since the backups are stale.
acme_findings() { grep -E 'authority acme|ACME server' <<<"$(cs doctor 2>&1 || true)"; }
acme_is_good() { ! acme_findings; }
eventually curl -fs --cacert "$acme_tls" "${directory%/*}/health"
eventually acme_is_good
# With an hour left, no order succeeds. The servers follow the renewal without a restart.
must cs ca init --renew --key acme --days 1h -o short.pem
says 0 'authority acme: .*nothing is issued' cs status
read -ra cure < <(grep -o "ca init --renew[^']*" said)
must cs "${cure[@]}"
# A renewal within the ring needs no approval, so no finding remains.
eventually acme_is_good
# The key that takes over at the end. It is Ed25519 because that needs no primes.
must cs key add acme2 --type ed25519 --purpose x509,crl --unlock file --yes --wait "$limit"
must cs ca issue --key acme-root --for-key acme2 --profile intermediate --subject 'CN=Second ACME CA' -o acme2.pem
must cs key limits acme2 --acme server --permit dns:localhost --permit "url:http://$publisher" --max-lifetime 90d --max-crl-validity 7d --no-ca --yes

stop_nodes basalt
with_certbot() {
  REQUESTS_CA_BUNDLE=$acme_tls certbot "$@" --server "$directory" --config-dir certbot --work-dir certbot --logs-dir certbot --non-interactive
}
obtain=(certonly --standalone --http-01-address 127.0.0.1 --http-01-port "${challenges#*:}" --agree-tos --register-unsafely-without-email)
read -ra binding < <(cs ca acme bind --label web --permit dns:example.test)
web_binding=${binding[1]}
must with_certbot "${obtain[@]}" "${binding[@]}" -d www.example.test,example.test
has "$work/logs/acme.log" 'issued .* for www.example.test.*(web)'
says 1 'was used for another account' lego_http app.localhost --eab --kid "${binding[1]}" --hmac "${binding[3]}" run
read -ra binding < <(cs serve acme --new-binding)
remember "lego_binding=--eab --kid ${binding[1]} --hmac ${binding[3]}"
cat >txt <<SCRIPT
#!/bin/sh
[ "\$1" = present ] && action=set || action=clear
curl -fs -d "{\"host\": \"\$2\", \"value\": \"\$3\"}" "http://$dns/\$action-txt"
SCRIPT
chmod +x txt
wildcard() { EXEC_PATH=$PWD/txt EXEC_POLLING_INTERVAL=1 with_lego --dns exec --dns.disable-cp --domains '*.example.test' "$@"; }
must wildcard run
says 0 ': good' ocsp_of "$work/lego/certificates/_.example.test.crt"
says 1 'rejectedIdentifier.*secret.test is excluded' lego_http secret.test run

end_nodes acme ca
start_acme
live=certbot/live/www.example.test
cp $live/cert.pem first.pem
must with_certbot renew --force-renewal --no-random-sleep-on-renew
says 1 differ cmp first.pem $live/cert.pem
says 0 'responded with a certificate' wildcard renew --days 100 --no-random-sleep
cp "$work/lego/certificates/_.example.test.crt" "$work/revoked.pem"
run_node site openssl s_server -www -accept "$site" -cert $live/cert.pem -cert_chain $live/chain.pem -key $live/privkey.pem
eventually curl -fsS --cacert "$nodes/../acme-root.pem" --resolve "www.example.test:${site#*:}:127.0.0.1" "https://www.example.test:${site#*:}/"
soon 0 ': good' ocsp_of $live/cert.pem
must crl_check $live/cert.pem
must with_certbot revoke --cert-path $live/cert.pem --key-path $live/privkey.pem --reason keycompromise --no-delete-after-revoke
must wildcard revoke
# The published CRL has a revocation no later than OCSP reports it.
for file in $live/cert.pem "$work/revoked.pem"; do
  soon 0 ': revoked' ocsp_of "$file"
  has said 'Response verify OK'
  says 2 'certificate revoked' crl_check "$file"
done
must crl_check first.pem
says 1 unauthorized openssl ocsp -issuer "$work/acme-chain.pem" -serial 1 -url "http://$publisher/ocsp/acme"
says 0 'event="revoked",key="acme"} 2' curl -fs --cacert "$acme_tls" "${directory%/*}/metrics"
curl -fs "http://$publisher/metrics" >>said
mapfile -t alerted < <(grep -oE 'countersign_(acme|publisher)_\w+' "$root/deploy/docs/monitoring/alerts.yml")
has said "${alerted[@]}"
start_nodes basalt
await_up basalt
"$countersign" key refresh acme --yes --wait "$limit" >refresh.log 2>&1 &
refresh=$!
eventually grep -q 'is active' refresh.log
must with_lego --tls --tls.port "$alpn" --domains during.localhost run
wait $refresh || fail "$(cat refresh.log)"

# One site's validator now looks where the attacker answers.
echo "http-port = ${fooled#*:}" >>"${validators[0]}"
must cs member add-requester front --local --into front --key acme --yes
front=$(free_address)
run_node front "$countersign" serve acme --home front --listen "$front" --tls-challenge "$challenges"
eventually curl -fsS --tls-max 1.2 --cacert "$nodes/../acme-root.pem" "https://localhost:${front#*:}/directory"
must test_program acme.internal.HostileServer front/rings/local/client/client.conf "${challenges#*:}" "${fooled#*:}"
cat said
sed -i '$d' "${validators[0]}"
eventually grep -q 'certificates of key' "$work/logs/front.log"
lacks "$work/logs/front.log" 'whoever takes'
must curl -fs --cacert "$acme_tls" "${directory%/*}/health"
says 0 '^revoked ' cs ca acme deactivate "$web_binding" --with-accounts --revoke superseded --yes
says 0 ' revoked .*example.test' cs ca list --key acme --account "$web_binding"
soon 2 'certificate revoked' crl_check first.pem

# With another issuing key, an account renews as before, and gets the new chain.
end_nodes acme front
run_node acme "$countersign" serve acme --listen "$acme" --key acme2
eventually curl -fs --cacert "$acme_tls" "$directory"
must lego_http during.localhost renew --days 100 --no-random-sleep
says 0 'depth=1: CN = Second ACME CA' openssl verify -show_chain -CAfile "$nodes/../acme-root.pem" -crl_check -crl_download \
  -untrusted "$work/lego/certificates/during.localhost.crt" "$work/lego/certificates/during.localhost.crt"
end_nodes acme ca dns site
says '[12]' 'acme.crl cannot be fetched' cs doctor
