# shellcheck shell=bash disable=SC2154
# OpenSSL and GnuTLS accept what the keys ca and sub sign as a root and its subordinate.

request() { openssl req -new -nodes -keyout "$1.key" -out "$1.csr" -subj "/O=Example/CN=$1.example.com" "${@:2}" 2>/dev/null; }
verify() { openssl verify -x509_strict -crl_check_all -CAfile root.pem -untrusted sub.pem -CRLfile ca.crl -CRLfile sub.crl "$@"; }
status() {
  local serial
  serial=$(openssl x509 -in "$1" -noout -serial | cut -d= -f2 | tr A-F a-f)
  openssl ocsp -respin "responses/$serial.der" -no_nonce -CAfile root.pem -issuer sub.pem -cert "$1"
}

says 0 root.pem cs ca init --subject 'CN=Example Root,O=Example,C=DE' --path-length 1 -o root.pem
says '[1-9]' 'already the CA' cs ca init --subject 'CN=Another Root' -o another.pem

says 0 sub.csr cs ca csr --key sub --subject 'CN=Example Issuing CA,O=Example,C=DE' -o sub.csr
says 0 'verify OK' openssl req -in sub.csr -verify -noout
says 0 'sub is now a subordinate' cs ca issue sub.csr --profile intermediate --permit-dns example.com -o sub.pem
says 0 'key sub is a CA' cs ca import root.pem sub.pem --key sub

request www -newkey ec -pkeyopt ec_paramgen_curve:P-256 -addext 'subjectAltName=DNS:www.example.com,IP:192.0.2.1' -addext basicConstraints=critical,CA:TRUE
request alice -newkey ed25519 -outform DER
says 0 www.pem cs ca issue www.csr --key sub --profile server --crl-url http://pki.example.com/sub.crl --ocsp-url http://ocsp.example.com -o www.pem
says 0 alice.pem cs ca issue alice.csr --key sub --profile client --chain -o alice.pem
says 0 tsa.pem cs ca issue --for-key tsa --subject 'CN=Example Time Stamps' --key sub --profile timestamping -o tsa.pem
says 0 CA:FALSE openssl x509 -in www.pem -noout -ext basicConstraints

says 0 'CRL 1, entries: 0' cs ca crl --days 365
says 0 'CRL 1, entries: 1' cs ca revoke alice.pem --key sub --reason keyCompromise
says 0 'www.pem: OK' verify -purpose sslserver -verify_hostname www.example.com www.pem
says 0 'tsa.pem: OK' verify -purpose timestampsign tsa.pem
says '[1-9]' 'certificate revoked' verify -purpose sslclient alice.pem

cat root.pem sub.pem >issuers.pem
says 0 'The certificate is trusted' certtool --verify --load-ca-certificate root.pem --verify-hostname www.example.com --infile <(cat www.pem sub.pem)
says '[1-9]' 'revoked' certtool --verify --load-ca-certificate issuers.pem --load-crl sub.crl --infile alice.pem

says 0 'responses written: 3' cs ca ocsp --all --key sub -o responses
says 0 'www.pem: good' status www.pem
has said 'Response verify OK'
says 0 'Reason: keyCompromise' status alice.pem

says 0 'CN=alice.example.com,O=Example  (key-compromise' cs ca list --key sub
none "a pending file is left" find . -name '*.pending'
