# shellcheck shell=bash disable=SC2154
# OpenSSL and GnuTLS accept what the keys ca and sub sign as a root and its subordinate. Devices undo no revocation.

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
says 0 'sub is now a subordinate' cs ca issue sub.csr --profile intermediate --permit-dns example.com --permit-ip 192.0.2.0/24 -o sub.pem
must openssl crl2pkcs7 -nocrl -certfile root.pem -certfile sub.pem -outform DER -out answer.p7b
says 0 'key sub is a CA' cs ca import answer.p7b sub.pem --key sub
must openssl x509 -in sub.pem -out alone.pem
must cs ca import alone.pem --key sub --wait "$limit"
must cs ca chain --former 1 --key sub -o former.pem
must cs ca import former.pem --key sub --wait "$limit"

request www -newkey ec -pkeyopt ec_paramgen_curve:P-256 -addext 'subjectAltName=DNS:www.example.com,IP:192.0.2.1' -addext basicConstraints=critical,CA:TRUE
request alice -newkey ed25519 -outform DER
cat >profiles.conf <<'END'
version = 1
profiles = [ { name = peer, usages = [ serverAuth, clientAuth ], lifetime = 30 days, policies = [ 1.2.3.4 ]
               crl-urls = [ "http://pki.example.com/sub.crl" ] } ]
END
says 0 www.pem cs ca issue www.csr --key sub --profile-file profiles.conf --profile peer --ocsp-url http://ocsp.example.com -o www.pem
says 0 'Policy: 1.2.3.4' openssl x509 -in www.pem -noout -text
has said URI:http://pki.example.com/sub.crl URI:http://ocsp.example.com
says 0 alice.pem cs ca issue alice.csr --key sub --profile client --chain -o alice.pem
says 0 tsa.pem cs ca issue --for-key tsa --subject 'CN=Example Time Stamps' --key sub --profile timestamping -o tsa.pem
says 0 CA:FALSE openssl x509 -in www.pem -noout -ext basicConstraints

says 0 'CRL 1, entries: 0' cs ca crl --days 365
says 0 'CRL 1, entries: 1' cs ca revoke alice.pem --key sub --reason keyCompromise
says 0 'www.pem: OK' verify -purpose sslserver -verify_hostname www.example.com www.pem
says 0 'www.pem: OK' verify -purpose sslclient www.pem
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
must json '[.certificates[].subject] == ["CN=www.example.com,O=Example"]' cs ca list --key sub --name 192.0.2.1 --expires-within 31d

# An expired certificate may leave the CRL. It is entered as a lost one is, by signing its contents.
must openssl req -x509 -nodes -newkey rsa:2048 -keyout old.key -subj /CN=old -set_serial 77 -outform DER -out old.der
LC_ALL=C sed -i 's/[0-9]\{12\}Z/200101000000Z/g' old.der
must openssl asn1parse -inform DER -in old.der -strparse 4 -noout -out tbs.der
must cs sign tbs.der --key sub --wait "$limit"
says 0 'CRL 2, entries: 2' cs ca revoke --serial 4d --key sub --wait "$limit"
devices_know_crl sub.crl
# A published file keeps its encoding.
must openssl crl -in sub.crl -outform DER -out served.crl
says 0 'CRL 3, entries: 1' cs ca crl --drop-expired --key sub -o served.crl --wait "$limit"
must openssl crl -inform DER -in served.crl -noout
lacks served.crl BEGIN
cat sub.crl ca.crl >both.crl
says 1 'holds further CRLs' cs ca crl --key sub -o both.crl
cat served.crl served.crl >both.crl
says 1 'holds further CRLs' cs ca crl --key sub -o both.crl

# The database goes back to a copy. Files that show the last revocation are not replaced. Without them, the devices refuse to forget it, and give it back.
database=$(find "$nodes/coordinator/" -type d -name ca)
cp -a "$database" copy
says 0 'CRL 4, entries: 2' cs ca revoke --subject-key www.csr --key sub --reason key-compromise -o lost.crl --wait "$limit"
has said 'certificates found: 1' 'www.example.com, 192.0.2.1'
devices_know_crl lost.crl
says 3 'ca:compromised-key.*make a new key pair' cs ca issue www.csr --key sub --profile server -o stolen.pem
must cs ca ocsp www.pem --key sub -o answered --wait "$limit"
cp -a copy/. "$database"
says 6 'newest CRL does not, as after a restore' cs ca ocsp --all --key sub -o answered
says 6 'is newer' cs ca crl --fetch --key sub -o lost.crl
says 3 'ca:behind.*ca crl --recover --key sub' cs ca ocsp www.pem tsa.pem --key sub -o responses --wait "$limit"
says 3 'ca:behind.*ca crl --recover --key sub' cs ca crl --key sub --wait "$limit"
soon 2 'authority sub: the CA database is behind amber.*basalt.*cobalt' cs doctor
has said 'ca crl --recover --key sub'
says 0 'entered again: serial .*key-compromise' cs ca crl --recover --key sub --wait "$limit"
has said 'CRL 5, entries: 2'
says '[1-9]' 'certificate revoked' verify www.pem
says 0 'responses written: 1' cs ca ocsp --all --key sub -o responses --wait "$limit"
says 0 'Reason: keyCompromise' status www.pem
# Lost certificates and chains come back from the devices.
rm -r "$database"/*issued "$database"/*/chain
soon 0 'www.example.com' cs ca list --key sub
eventually cs ca chain --key sub -o returned.pem
eventually cs doctor
soon 0 "without a certificate in the CA database: 0" cs ca list --key sub --missing "$nodes/amber"
none "a pending file is left" find . -name '*.pending'
