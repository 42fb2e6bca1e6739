#!/usr/bin/env bash
# Unchanged tools sign with a ring's key: jarsigner through the JCA provider; openssl, osslsigncode and ssh-keygen through PKCS#11.
set -euo pipefail
provider=${JCA_JAR:-$(cd "$(dirname "$0")/../.." && pwd)/client/target/countersign-jca.jar}

fail() {
  echo "   FAILED: $*" >&2
  exit 1
}

# must WHAT COMMAND...: runs the command with its output in the file 'out'.
must() {
  local what=$1
  shift
  "$@" >out 2>&1 || fail "$what: $(cat out) $(cat token.log 2>/dev/null)"
}

# Sockets need a short path.
sockets=$(mktemp -d /tmp/countersign-tools.XXXXXX)
started=()
finish() {
  kill "${started[@]}" 2>/dev/null || true
  wait
  rm -rf "$sockets"
}
trap finish EXIT

[ -f "$provider" ] || fail "$provider is missing: run mvn -DskipTests package"
"$CS" key public main >main.pub
must "a root" openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout root.key -subj /CN=Root -days 900 \
  -addext keyUsage=keyCertSign -out root.pem
must "a certificate" openssl x509 -new -force_pubkey main.pub -subj /CN=Releases -CA root.pem -CAkey root.key -days 800 \
  -extfile <(printf '%s\n' keyUsage=digitalSignature extendedKeyUsage=codeSigning) -out main.pem
cat main.pem root.pem >chain.pem
echo 'release notes' >notes

mkfifo variables
"$CS" pkcs11 serve --certificate chain.pem --socket "$sockets/token/pkcs11" --wait 2m >variables 2>token.log &
token=$!
started+=("$token")
read -r line <variables || fail "the token did not start: $(cat token.log)"
eval "$line"

# JCA, from a copy of the one jar.
cp "$provider" countersign-jca.jar
quick=-J-XX:TieredStopAtLevel=1
jar "$quick" cf app.jar notes
must "jarsigner" jarsigner "$quick" -J--add-modules=java.net.http -J-cp -Jcountersign-jca.jar \
  -keystore NONE -storetype COUNTERSIGN -storepass none \
  -providerClass io.countersign.jca.CountersignProvider -providerArg certificates=chain.pem,name=app.jar app.jar main
grep -q 'request [0-9a-f]\{64\} is signed with key main' out || fail "the provider does not name its request: $(cat out)"
must "a trust store" keytool "$quick" -importcert -noprompt -file root.pem -keystore trust.p12 -storepass changeit
must "jarsigner -verify" jarsigner "$quick" -verify -strict -keystore trust.p12 -storepass changeit app.jar
grep -q '^jar verified' out || fail "jarsigner -verify: $(cat out)"

# PKCS#11.
[ "$(stat -c %a "$sockets/token" "$sockets/token/pkcs11" | xargs)" = '700 600' ] || fail "others can open the socket"
must "the objects" pkcs11-tool --module "$PKCS11_MODULE_PATH" --list-objects
grep -q 'label: *main$' out || fail "key main is not listed: $(cat out)"
if grep -q swa out; then fail "the admin key is listed"; fi

key='pkcs11:token=countersign;object=main;type=private'
must "openssl" openssl dgst -engine pkcs11 -keyform engine -sign "$key" -sha256 -out notes.rsa notes
must "the signature of openssl" openssl dgst -sha256 -verify main.pub -signature notes.rsa notes
pss=(-sha384 -sigopt rsa_padding_mode:pss -sigopt rsa_pss_saltlen:digest)
must "openssl with PSS" openssl dgst -engine pkcs11 -keyform engine -sign "$key" "${pss[@]}" -out notes.pss notes
must "the PSS signature" openssl dgst -verify main.pub "${pss[@]}" -signature notes.pss notes
if openssl dgst -engine pkcs11 -keyform engine -sign "$key" -sha1 -out notes.sha1 notes 2>out; then fail "SHA-1 was signed"; fi
grep -q 'not a DigestInfo of SHA-256' token.log || fail "the operator is not told about SHA-1: $(cat token.log)"
if openssl dgst -engine pkcs11 -keyform engine -sign "${key/main/ca}" -sha256 -out notes.ca notes 2>out; then fail "the CA key signed a digest"; fi
grep -q 'key ca signs only content' token.log || fail "the operator is not told about the CA key: $(cat token.log)"

head -c 3000000 /dev/zero >large
must "signing in parts" pkcs11-tool --module "$PKCS11_MODULE_PATH" --sign -m SHA512-RSA-PKCS \
  --id "$(openssl pkey -pubin -in main.pub -outform der | sha256sum | cut -c1-40)" -i large -o large.sig
must "the signature of the parts" openssl dgst -sha512 -verify main.pub -signature large.sig large

# A PE32+ file of headers only. put OFFSET BYTES writes into it.
put() { printf '%b' "$2" | dd of=app.exe bs=1 seek="$1" conv=notrunc status=none; }
head -c 1024 /dev/zero >app.exe
put 0 'MZ'
put 60 '\x40'                 # Offset of the PE header.
put 64 'PE\x00\x00\x64\x86'   # x86-64.
put 84 '\xf0\x00\x22\x00'     # Size of the optional header; an executable.
put 88 '\x0b\x02'             # PE32+.
put 148 '\x00\x02'            # Size of all headers.
put 196 '\x10'                # Number of data directories.
must "osslsigncode" osslsigncode sign -pkcs11module "$PKCS11_MODULE_PATH" -key "$key" -certs chain.pem -h sha256 -in app.exe -out signed.exe
must "osslsigncode verify" osslsigncode verify -CAfile root.pem -in signed.exe

export SSH_AUTH_SOCK=$sockets/agent
mkfifo agent.ready
ssh-agent -D -a "$SSH_AUTH_SOCK" >agent.ready 2>agent.log &
started+=($!)
exec 3<agent.ready
read -r -u 3 line || fail "ssh-agent: $(cat agent.log)"
must "ssh-add" env SSH_ASKPASS=true SSH_ASKPASS_REQUIRE=force ssh-add -s "$PKCS11_MODULE_PATH"
ssh-keygen -i -m PKCS8 -f main.pub >main.ssh
must "ssh-keygen" ssh-keygen -Y sign -f main.ssh -n file notes
echo "releases $(cat main.ssh)" >signers
must "ssh-keygen -Y verify" ssh-keygen -Y verify -f signers -I releases -n file -s notes.sig <notes

[ "$(grep -c 'is signed with key main' token.log)" = 5 ] || fail "five signatures did not make five requests: $(cat token.log)"
kill "$token"
wait "$token" || true
[ ! -e "$sockets/token" ] || fail "the socket was left behind"
