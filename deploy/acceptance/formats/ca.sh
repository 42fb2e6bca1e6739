#!/usr/bin/env bash
# OpenSSL and GnuTLS accept what the keys ca and sub sign as a root and its subordinate. Neither key may be a CA yet.
set -euo pipefail

fail() {
  echo "   FAILED: $*" >&2
  exit 1
}
# says TEXT COMMAND...: the command succeeds, and its output has the text.
says() {
  "${@:2}" >said 2>&1 || fail "${*:2}: $(cat said)"
  grep -qF -- "$1" said || fail "no '$1' from ${*:2}: $(cat said)"
}
# refuses TEXT COMMAND...: the command fails, and its output has the text.
refuses() {
  if "${@:2}" >said 2>&1; then fail "it succeeded: ${*:2}"; fi
  grep -qF -- "$1" said || fail "no '$1' from ${*:2}: $(cat said)"
}
request() { openssl req -new -nodes -keyout "$1.key" -out "$1.csr" -subj "/O=Example/CN=$1.example.com" "${@:2}" 2>/dev/null; }
verify() { openssl verify -x509_strict -crl_check_all -CAfile root.pem -untrusted sub.pem -CRLfile ca.crl -CRLfile sub.crl "$@"; }
status() {
  local serial
  serial=$(openssl x509 -in "$1" -noout -serial | cut -d= -f2 | tr A-F a-f)
  openssl ocsp -respin "responses/$serial.der" -no_nonce -CAfile root.pem -issuer sub.pem -cert "$1"
}

says root.pem "$CS" ca init --subject 'CN=Example Root,O=Example,C=DE' --path-length 1 -o root.pem
refuses 'already the CA' "$CS" ca init --subject 'CN=Another Root' -o another.pem

says sub.csr "$CS" ca csr --key sub --subject 'CN=Example Issuing CA,O=Example,C=DE' -o sub.csr
says 'verify OK' openssl req -in sub.csr -verify -noout
says 'sub is now a subordinate' "$CS" ca issue sub.csr --profile intermediate --permit-dns example.com -o sub.pem
says 'key sub is a CA' "$CS" ca import root.pem sub.pem --key sub

request www -newkey ec -pkeyopt ec_paramgen_curve:P-256 -addext 'subjectAltName=DNS:www.example.com,IP:192.0.2.1' -addext basicConstraints=critical,CA:TRUE
request alice -newkey ed25519 -outform DER
says www.pem "$CS" ca issue www.csr --key sub --profile server --crl-url http://pki.example.com/sub.crl --ocsp-url http://ocsp.example.com -o www.pem
says alice.pem "$CS" ca issue alice.csr --key sub --profile client --chain -o alice.pem
says tsa.pem "$CS" ca issue --for-key tsa --subject 'CN=Example Time Stamps' --key sub --profile timestamping -o tsa.pem
says CA:FALSE openssl x509 -in www.pem -noout -ext basicConstraints

says 'CRL 1, entries: 0' "$CS" ca crl --days 365
says 'CRL 1, entries: 1' "$CS" ca revoke alice.pem --key sub --reason keyCompromise
says 'www.pem: OK' verify -purpose sslserver -verify_hostname www.example.com www.pem
says 'tsa.pem: OK' verify -purpose timestampsign tsa.pem
refuses 'certificate revoked' verify -purpose sslclient alice.pem

cat root.pem sub.pem >issuers.pem
says 'The certificate is trusted' certtool --verify --load-ca-certificate root.pem --verify-hostname www.example.com --infile <(cat www.pem sub.pem)
refuses 'revoked' certtool --verify --load-ca-certificate issuers.pem --load-crl sub.crl --infile alice.pem

says 'responses written: 3' "$CS" ca ocsp --all --key sub -o responses
says 'www.pem: good' status www.pem
grep -q 'Response verify OK' said || fail "$(cat said)"
says 'Reason: keyCompromise' status alice.pem

says 'CN=alice.example.com,O=Example  (key-compromise' "$CS" ca list --key sub
[ -z "$(find . -name '*.pending')" ] || fail "a pending file is left"
