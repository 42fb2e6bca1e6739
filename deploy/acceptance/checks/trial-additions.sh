#!/usr/bin/env bash
# A plain 'up' makes a ring of people whose key is locked and compared. With --acme and --service, its trial cards approve a CA and a
# crypto service: lego then gets a certificate, and the service encrypts. It uses the trial's fixed ports 5002, 5280 and 8555.
# shellcheck source=deploy/acceptance/scenarios/library.sh
. "$(dirname "$0")/../scenarios/library.sh"
mkdir "$work/step"
cd "$work/step"
servers=()
undo() { kill "${servers[@]}"; }
tls=$nodes/../client/acme/acme/tls.pem

must "$countersign" up --one-process --bits 2048 --heartbeat-sources 0 --acme --service --wait 600
absent signing.conf
says 0 'main  *document .*unlock request' "$countersign" status
echo anything >file
says 4 'only approvers who compare' "$countersign" sign file --wait 5

for server in ca acme; do
  "$countersign" serve $server >$server.log 2>&1 &
  servers+=($!)
done
eventually curl -fs --output acme.crl http://localhost:5280/acme.crl
eventually curl -fs --cacert "$tls" https://localhost:8555/health
read -ra binding < <("$countersign" serve acme --new-binding)
LEGO_CA_CERTIFICATES=$tls must lego --server https://localhost:8555/directory --dns.resolvers 127.0.0.1:8053 --path lego --accept-tos \
  --email admin@example.test --eab --kid "${binding[1]}" --hmac "${binding[3]}" --http --http.port 127.0.0.1:5002 --domains www.localhost run
must openssl verify -CAfile "$nodes/../acme-root.pem" -untrusted lego/certificates/www.localhost.{issuer.crt,crt}
must "$countersign" service 'do' encrypt --from billing --to archive --type invoice file
soon 0 ': good' "$countersign" status
say "a ring of people has issued a certificate by ACME, and its service encrypts, $SECONDS s"
