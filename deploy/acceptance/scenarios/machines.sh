# shellcheck shell=bash disable=SC2034,SC2154
# A guarded 2-of-3 trial ring, whose machines approve everything: formats, the CA and tools; then changes to its nodes and devices;
# last the loss of logs, of devices and of the whole machine.
steps=(
  ring signing api evidence load clocks stopped terminals
  keys formats openpgp tools ca large-crl limits batches purposes
  ed25519 ssh nodes tenant locks boundary promised admin-key rehearsal
  rollback backup standby acme whole-machine coordinators
)

# devices_know_crl FILE: all three come to log that CRL, also the one that did not sign it.
devices_know_crl() {
  local device
  must openssl crl -in "$1" -outform DER -out known.der
  # The signed part follows a header of 4 or 5 bytes.
  must openssl asn1parse -inform DER -in known.der -strparse $(($(od -An -j1 -N1 -tu1 known.der) - 126)) -noout -out known.tbs
  for device in amber basalt cobalt; do
    eventually grep -rq "\"node-crl\".*$(sha256sum <known.tbs | cut -c1-64)" "$nodes/$device/log"
  done
}

# Starts both servers with the arguments of their systemd unit, or ends them with kill -9.
start_acme() {
  local server words
  for server in "acme --listen $acme" "ca --listen $publisher"; do
    read -ra words < <(sed -n "s/^ExecStart=[^ ]* \(.*\)%i .OPTIONS$/\1$server/p" "$root/deploy/src/dist/systemd/countersign-serve@.service")
    run_node "${server%% *}" "$countersign" "${words[@]}"
  done
  eventually curl -fs --cacert "$acme_tls" "$directory"
  eventually curl -fs "http://$publisher/acme.crl"
}
# with_lego ARGUMENT...: it and certbot default to a public CA and public resolvers, so every call names this ring's.
with_lego() {
  local bound
  read -ra bound <<<"${lego_binding:-}"
  LEGO_CA_CERTIFICATES=$acme_tls lego --server "$directory" --dns.resolvers "$resolver" --path "$work/lego" --accept-tos --email admin@example.test \
    "${bound[@]}" "$@"
}
# lego_http NAME ARGUMENT...
lego_http() { with_lego --http --http.port "$challenges" --domains "$@"; }
ocsp_of() { openssl ocsp -no_nonce -CAfile "$work/acme-chain.pem" -issuer "$work/acme-chain.pem" -cert "$1" -url "$(openssl x509 -in "$1" -noout -ocsp_uri)"; }
# OpenSSL fetches the CRL from the URL in the certificate.
crl_check() { openssl verify -CAfile "$work/acme-chain.pem" -crl_check -crl_download "$1"; }

# witnessed NODE: the number of its last log entry that the coordinator has recorded.
witnessed() { entries coordinator | grep '"kind":"witness"' | jq -s --arg node "$1" 'map(select(.body.node == $node)) | last | .body.n'; }
