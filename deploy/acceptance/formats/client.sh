#!/usr/bin/env bash
# OpenSSL, GnuTLS and jarsigner accept what `sign --as cms|jws|jar` writes, also when another copy of the requester attaches the signature.
set -euo pipefail

fail() {
  echo "   FAILED: $*" >&2
  exit 1
}

# expect CODE COMMAND...: the output goes to the file log.
expect() {
  local wanted=$1 code=0
  shift
  "$@" >log 2>&1 || code=$?
  [ "$code" -eq "$wanted" ] || fail "exit $code, not $wanted: $*: $(cat log)"
}

"$CS" key public main >main.pem
expect 0 openssl req -x509 -newkey rsa:2048 -nodes -keyout root.key -subj /CN=Root -days 400 -out root.pem
printf 'keyUsage=critical,digitalSignature\nextendedKeyUsage=codeSigning,emailProtection\n' >extensions
expect 0 openssl x509 -new -force_pubkey main.pem -subj /CN=Signer -CA root.pem -CAkey root.key -days 365 -extfile extensions -out signer.pem
cat signer.pem root.pem >chain.pem

# CMS: one runner submits, and another attaches the signature.
head -c 3000000 /dev/zero >disk.img
cms=(sign disk.img --as cms --certificate chain.pem --evidence)
mkdir -p second/home/rings/local
cp -a "$COUNTERSIGN_HOME/rings/local/client" second/home/rings/local/
code=0
"$CS" "${cms[@]}" --wait 0 --format json >first.json 2>log || code=$?
[ "$code" -eq 4 ] || fail "exit $code, not 4: $(cat log)"
cp disk.img disk.img.p7s.pending chain.pem second/
echo more >>disk.img
expect 6 "$CS" "${cms[@]}"
grep -q 'the input changed' log || fail "a changed input: $(cat log)"
[ ! -e disk.img.p7s ] || fail "a changed input was signed"
(
  cd second
  expect 0 "$CS" "${cms[@]}" --home home
  grep -q "$(grep -oE '[0-9a-f]{64}' ../first.json | head -n 1)" log || fail "the second runner made a new request"
  [ ! -e disk.img.p7s.pending ] || fail "the pending file stays"
  expect 0 openssl cms -verify -binary -inform DER -in disk.img.p7s -content disk.img -CAfile ../root.pem -out /dev/null
  expect 0 certtool --p7-verify --inder --infile disk.img.p7s --load-data disk.img --load-ca-certificate ../root.pem
  expect 0 "$CS" verify disk.img disk.img.p7s --evidence disk.img.p7s.evidence
)
expect 10 "$CS" verify disk.img second/disk.img.p7s --public-key chain.pem

# A JWT with PSS, from standard input to standard output.
echo '{"sub":"ada"}' | "$CS" sign - --as jws --typ JWT --scheme pss >token 2>log || fail "$(cat log)"
printf %s "$(cut -d. -f1,2 token)" >token.input
printf %s== "$(cut -d. -f3 token)" | basenc --base64url -d >token.sig
expect 0 openssl dgst -sha256 -sigopt rsa_padding_mode:pss -sigopt rsa_pss_saltlen:32 -verify main.pem -signature token.sig token.input

# Two JARs as one batch.
for name in a b; do
  echo "$name" >"$name.txt"
  jar -J-XX:TieredStopAtLevel=1 cf "$name.jar" "$name.txt"
done
expect 0 "$CS" sign a.jar b.jar --as jar --certificate chain.pem
expect 0 keytool -importcert -noprompt -alias root -file root.pem -keystore trust.p12 -storepass changeit
expect 0 keytool -importcert -noprompt -alias signer -file signer.pem -keystore trust.p12 -storepass changeit
expect 0 jarsigner -verify -strict -keystore trust.p12 -storepass changeit b-signed.jar
grep -q '^jar verified' log || fail "jarsigner: $(cat log)"
expect 0 "$CS" verify a-signed.jar --public-key main.pem
