# shellcheck shell=bash disable=SC2154
# The ring that freeze-0.3.0.sh stored starts under this build. Its Ed25519 keys, its CA, its ACME account and its rotated service go on.
open_team 0.3.0
must cs up --one-process --service --wait 600
run_node acme "$countersign" serve acme --open --listen 127.0.0.1:20743

# Ada has approved this. The node stores no piece of eve's key, so both delegates sign.
says 4 'bo has signed, but must do so again' at cy approve "$(cat waiting.id)" --for eve --yes
must at bo approve "$(cat waiting.id)" --for eve --yes
must cs sign waiting --key ed --valid-for 168 --note 'Release 2.5' --evidence --wait "$limit"
verifies_ed25519 waiting team-ed.pem
says 0 'comment from ada: "Looks right"' cs verify waiting waiting.sig --evidence waiting.evidence --require key=ed
signs --home runner
# The history has what the release signed, and who approved for whom.
says 0 'bo and cy for eve' cs request list --text 'release 2.5' --approved-by cy --csv
says 0 '  signed' cs request list --until 1d --state signed

# A refresh needs the stored continuity keys.
must cs key refresh ca --wait "$limit"
must cs ca issue www.csr --key ca --profile-file profiles.conf --profile peer -o next.pem
must openssl verify -CAfile root.pem next.pem
# The index has the release's certificate and the new one.
must json '.certificates | length == 2' cs ca list --key ca --name www.example.com
must cs ca crl --ssh --key ca -o ca.krl
says 1 REVOKED ssh-keygen -Qf ca.krl user-cert.pub

soon 0 '' cs service unseal --wait "$limit"
for sealed in first:row-1 second:row-2; do
  must cs service 'do' decrypt "${invoices[@]}" --context "${sealed#*:}" "invoice.${sealed%:*}" -o opened --force
  must cmp opened invoice
done
must cs service key rotate-link --finish --yes

# lego renews with its account, and makes no other.
tls=$nodes/../client/acme/acme/tls.pem
eventually curl -fs --cacert "$tls" https://localhost:20743/directory
LEGO_CA_CERTIFICATES=$tls says 0 'responded with a certificate' lego --server https://localhost:20743/directory --dns.resolvers 127.0.0.1:20753 --path lego \
  --email admin@example.test --http --http.port 127.0.0.1:5002 --domains app.localhost renew --days 100 --no-random-sleep
must openssl verify -CAfile "$nodes/../acme-root.pem" -untrusted lego/certificates/app.localhost.{issuer.crt,crt}
end_nodes acme

upgrades 4
signs
proves noted ed
proves built main
stop_ring
