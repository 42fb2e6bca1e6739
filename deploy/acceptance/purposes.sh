#!/usr/bin/env bash
# A ring made from the example file signs any file, and its key gets other purposes by a record.
# BITS=3072 uses the example file exactly as it stands.
# shellcheck source=deploy/acceptance/lib.sh
. "$(dirname "$0")/lib.sh"
cd "$work"
cs() { "$countersign" "$@" --ring harbour; }
undo() { [ "${status:-0}" -eq 0 ] || tail -n 20 "$work/err" >&3; }
# signs FILE: signed, and openssl agrees. refuses FILE TEXT: refused with that text.
signs() {
  expect 0 cs sign "$@" >/dev/null 2>err
  openssl dgst -sha256 -verify main.pem -signature "$1.sig" "$1" >/dev/null || fail "the signature of $1"
}
refuses() {
  expect 3 cs sign "$1" -o refused.sig >/dev/null 2>err
  grep -qF "$2" err || fail "the refusal of $1 does not say: $2"
}

sed "s/bits = 3072/bits = ${BITS:-2048}/" "$root/deploy/docs/examples/machines.conf" >ring.conf
expect 0 "$countersign" ceremony run ring.conf --accept-roster >/dev/null 2>err
expect 0 cs up >/dev/null 2>err
cs key public main >main.pem

: >empty
truncate -s 4G huge
truncate -s 2M large
echo 'exports.answer = 42;' >index.js
printf 'eyJhbGciOiJSUzI1NiJ9.e30' >token
signs empty --evidence
signs huge
say "the example ring signs an empty file and one of 4 GiB"

expect 0 cs admin purposes main document --digest-only false 2>err
signs index.js
refuses large "countersign admin purposes main document"
refuses token "signing input of type jws"
say "a restricted key refuses a large file and a token, and names the command"

openssl req -new -newkey rsa:2048 -nodes -keyout /dev/null -subj /CN=test -outform DER -out csr.der 2>err
openssl asn1parse -inform DER -in csr.der -strparse 4 -noout -out request-info
expect 0 cs admin purposes main jws CSR 2>err
expect 0 cs admin purposes main csr jws 2>err
signs token --mode serial
signs request-info --evidence
refuses index.js "does not parse as csr"
say "with the purposes csr and jws it signs those, and no document"

expect 1 cs admin purposes main pdf 2>err
grep -q 'x509, crl, ocsp' err || fail "the known purposes are not listed"
expect 0 cs admin purposes main document 2>err
signs large
pin=$(sed -n 's/^record .*sha256 = "\([0-9a-f]*\)".*/\1/p' "$COUNTERSIGN_HOME/rings/harbour/nodes/amber/node.conf")
for file in empty request-info; do
  expect 0 "$countersign" verify "$file" "$file.sig" --evidence "$file.evidence" --ring "$pin" >/dev/null 2>err
done
say "the restriction is lifted, and earlier evidence still verifies"
expect 0 cs down >/dev/null 2>err
