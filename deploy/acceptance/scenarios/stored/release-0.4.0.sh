# shellcheck shell=bash disable=SC2154
# The ring that freeze-0.4.0.sh stored starts under this build. It reads its archives, and its ACME account keeps its limits.
open_team 0.4.0
must cs up --one-process --wait 600
run_node acme "$countersign" serve acme --listen 127.0.0.1:20843

# Ada has approved this.
approve "$(cat waiting.id)" bo
must cs sign waiting --key ed --valid-for 168 --wait "$limit"
verifies_ed25519 waiting team-ed.pem

old=$(cs verify old old.sig --evidence old.evidence --require key=main | sed -n 's/.*: request \([0-9a-f]\{64\}\).*/\1/p')
says 0 "$old .* signed" cs request list --text "$old"
must cs request download "$old" --output archived.sig
must cmp old.sig archived.sig

must json '[.certificates[].status] == ["valid"]' cs ca list --key ca --name www.example.com
must json '[.certificates[].status] | sort == ["expired", "valid"]' cs ca list --key ca --name www.example.com --archived
must json '[.certificates[].status] | sort == ["expired", "revoked"]' cs ca list --key ca --ssh --archived
must cs ca crl --ssh --key ca -o ca.krl
for revoked in user-cert.pub other.pub; do says 1 REVOKED ssh-keygen -Qf ca.krl $revoked; done

tls=$nodes/../client/acme/acme/tls.pem
read -ra binding <shop.binding
# with_lego NAME ARGUMENT...
with_lego() {
  LEGO_CA_CERTIFICATES=$tls lego --server https://localhost:20843/directory --dns.resolvers 127.0.0.1:20853 --path lego --email admin@example.test \
    --eab --kid "${binding[1]}" --hmac "${binding[3]}" --http --http.port 127.0.0.1:5002 --domains "$@"
}
eventually curl -fs --cacert "$tls" https://localhost:20843/directory
must with_lego new.shop.localhost run
must openssl verify -CAfile "$nodes/../acme-root.pem" -untrusted lego/certificates/new.shop.localhost.{issuer.crt,crt}
says 1 rejectedIdentifier with_lego other.localhost run
end_nodes acme

upgrades 4
says 0 'nothing needed changing' cs ring upgrade --record-version 6
must cs key refresh main --wait "$limit"
signs --evidence
for file in "$file" old built; do proves "$file" main; done
stop_ring
