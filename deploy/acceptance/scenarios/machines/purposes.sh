# shellcheck shell=bash disable=SC2154
# A key gets other purposes by a record, and earlier evidence stays valid.
# signed FILE [OPTION...], refused FILE PATTERN
signed() { must cs sign "$@" && verifies "$1"; }
refused() { says 3 "$2" cs sign "$1" -o refused.sig; }

: >empty
truncate -s 2M large
echo 'exports.answer = 42;' >index.js
printf 'eyJhbGciOiJSUzI1NiJ9.e30' >token
signed empty --evidence

must cs key purposes main document --digest-only false
signed index.js
refused large 'countersign key purposes main document'
refused token 'signing input of type jws'
# A batch with such a file is refused before it is asked for.
echo plain >plain
says 3 'token: the document is a signing input' cs sign plain token
absent plain.sig

must openssl req -new -newkey rsa:2048 -nodes -keyout /dev/null -subj /CN=test -outform DER -out csr.der
must openssl asn1parse -inform DER -in csr.der -strparse 4 -noout -out request-info
must cs key purposes main jws CSR
must cs key purposes main csr jws
signed token --mode serial
signed request-info --evidence
refused index.js 'does not parse as csr'

says 1 'x509, crl, ocsp' cs key purposes main pdf
must cs key purposes main document
signed large
for file in empty request-info; do must cs verify $file $file.sig --evidence $file.evidence --require key=main --ring "$(fingerprint)"; done
