# shellcheck shell=bash disable=SC2154
# OpenSSL, GnuTLS and jarsigner accept what `sign --as cms|jws|jar` writes, also when another copy of the requester attaches the signature.

cs key public main >main.pem
must openssl req -x509 -newkey rsa:2048 -nodes -keyout root.key -subj /CN=Root -days 400 -out root.pem
printf 'keyUsage=critical,digitalSignature\nextendedKeyUsage=codeSigning,emailProtection\n' >extensions
must openssl x509 -new -force_pubkey main.pem -subj /CN=Signer -CA root.pem -CAkey root.key -days 365 -extfile extensions -out signer.pem
cat signer.pem root.pem >chain.pem

# CMS: one runner submits, and another attaches the signature.
head -c 3000000 /dev/zero >disk.img
cms=(sign disk.img --as cms --certificate chain.pem --evidence)
mkdir -p second/home/rings/local
cp -a "$COUNTERSIGN_HOME/rings/local/client" second/home/rings/local/
id=$(ask "${cms[@]}")
cp disk.img disk.img.p7s.pending chain.pem second/
echo more >>disk.img
says 6 'the input changed' cs "${cms[@]}"
absent disk.img.p7s
(
  cd second || exit
  says 0 "$id" cs "${cms[@]}" --home home
  absent disk.img.p7s.pending
  must openssl cms -verify -binary -inform DER -in disk.img.p7s -content disk.img -CAfile ../root.pem -out /dev/null
  must certtool --p7-verify --inder --infile disk.img.p7s --load-data disk.img --load-ca-certificate ../root.pem
  must cs verify disk.img disk.img.p7s --evidence disk.img.p7s.evidence --require key=main
)
says 10 '' cs verify disk.img second/disk.img.p7s --public-key chain.pem

# A JWT with PSS, from standard input to standard output.
echo '{"sub":"ada","id":340282366920938463463374607431768211455}' | cs sign - --as jws --typ JWT --scheme pss >token 2>said || fail "$(cat said)"
printf %s "$(cut -d. -f1,2 token)" >token.input
printf %s== "$(cut -d. -f3 token)" | basenc --base64url -d >token.sig
must openssl dgst -sha256 -sigopt rsa_padding_mode:pss -sigopt rsa_pss_saltlen:32 -verify main.pem -signature token.sig token.input

# Two JARs as one batch. The second holds only its manifest.
echo a >a.txt
jar -J-XX:TieredStopAtLevel=1 cf a.jar a.txt
echo 'Class-Path: a.jar' >manifest
jar -J-XX:TieredStopAtLevel=1 cfm b.jar manifest
must cs sign a.jar b.jar --as jar --certificate chain.pem
must keytool -J-XX:TieredStopAtLevel=1 -importcert -noprompt -alias root -file root.pem -keystore trust.p12 -storepass changeit
must keytool -J-XX:TieredStopAtLevel=1 -importcert -noprompt -alias signer -file signer.pem -keystore trust.p12 -storepass changeit
says 0 '^jar verified' jarsigner -J-XX:TieredStopAtLevel=1 -verify -strict -keystore trust.p12 -storepass changeit b-signed.jar
says 0 '^jar verified' jarsigner -J-XX:TieredStopAtLevel=1 -verify -strict -keystore trust.p12 -storepass changeit a-signed.jar
must cs verify a-signed.jar --public-key main.pem
