# shellcheck shell=bash disable=SC2154
# Unchanged tools sign with a ring's key: jarsigner through the JCA provider; openssl, osslsigncode and ssh-keygen through PKCS#11.
provider=$root/deploy/client/target/countersign-jca.jar

# Sockets need a short path.
sockets=$(mktemp -d /tmp/countersign-tools.XXXXXX)
started=()
end_servers() {
  kill "${started[@]}" 2>/dev/null || true
  wait "${started[@]}" || true
  rm -rf "$sockets"
}
trap end_servers EXIT

[ -f "$provider" ] || fail "$provider is missing: run mvn -DskipTests package"
cs key public main >main.pub
must openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout root.key -subj /CN=Root -days 900 \
  -addext keyUsage=keyCertSign -out root.pem
must openssl x509 -new -force_pubkey main.pub -subj /CN=Releases -CA root.pem -CAkey root.key -days 800 \
  -extfile <(printf '%s\n' keyUsage=digitalSignature extendedKeyUsage=codeSigning) -out main.pem
cat main.pem root.pem >chain.pem
echo 'release notes' >notes

mkfifo variables
"$countersign" serve pkcs11 --certificate chain.pem --socket "$sockets/token/pkcs11" --wait 2m >variables 2>token.log &
token=$!
started+=("$token")
read -r line <variables || fail "the token did not start: $(cat token.log)"
eval "$line"

# JCA, from a copy of the one jar.
cp "$provider" countersign-jca.jar
quick=-J-XX:TieredStopAtLevel=1
jar "$quick" cf app.jar notes
must jarsigner "$quick" -J--add-modules=java.net.http -J-cp -Jcountersign-jca.jar \
  -keystore NONE -storetype COUNTERSIGN -storepass none \
  -providerClass io.countersign.jca.CountersignProvider -providerArg certificates=chain.pem,name=app.jar app.jar main
has said 'request [0-9a-f]\{64\} is signed with key main'
must keytool "$quick" -importcert -noprompt -file root.pem -keystore trust.p12 -storepass changeit
must jarsigner "$quick" -verify -strict -keystore trust.p12 -storepass changeit app.jar
has said '^jar verified'

# PKCS#11.
[ "$(stat -c %a "$sockets/token" "$sockets/token/pkcs11" | xargs)" = '700 600' ] || fail "others can open the socket"
must pkcs11-tool --module "$PKCS11_MODULE_PATH" --list-objects
has said 'label: *main$'
lacks said swa

key='pkcs11:token=countersign;object=main;type=private'
must openssl dgst -engine pkcs11 -keyform engine -sign "$key" -sha256 -out notes.rsa notes
must openssl dgst -sha256 -verify main.pub -signature notes.rsa notes
pss=(-sha384 -sigopt rsa_padding_mode:pss -sigopt rsa_pss_saltlen:digest)
must openssl dgst -engine pkcs11 -keyform engine -sign "$key" "${pss[@]}" -out notes.pss notes
must openssl dgst -verify main.pub "${pss[@]}" -signature notes.pss notes
says 1 '' openssl dgst -engine pkcs11 -keyform engine -sign "$key" -sha1 -out notes.sha1 notes
has token.log 'not a DigestInfo of SHA-256'
says 1 '' openssl dgst -engine pkcs11 -keyform engine -sign "${key/main/ca}" -sha256 -out notes.ca notes
has token.log 'key ca signs only content'

head -c 3000000 /dev/zero >large
must pkcs11-tool --module "$PKCS11_MODULE_PATH" --sign -m SHA512-RSA-PKCS \
  --id "$(openssl pkey -pubin -in main.pub -outform der | sha256sum | cut -c1-40)" -i large -o large.sig
must openssl dgst -sha512 -verify main.pub -signature large.sig large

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
must osslsigncode sign -pkcs11module "$PKCS11_MODULE_PATH" -key "$key" -certs chain.pem -h sha256 -in app.exe -out signed.exe
must osslsigncode verify -CAfile root.pem -in signed.exe

export SSH_AUTH_SOCK=$sockets/agent
mkfifo agent.ready
ssh-agent -D -a "$SSH_AUTH_SOCK" >agent.ready 2>agent.log &
started+=($!)
exec 4<agent.ready
read -r -u 4 line || fail "ssh-agent: $(cat agent.log)"
must env SSH_ASKPASS=true SSH_ASKPASS_REQUIRE=force ssh-add -s "$PKCS11_MODULE_PATH"
ssh-keygen -i -m PKCS8 -f main.pub >main.ssh
must ssh-keygen -Y sign -f main.ssh -n file notes
echo "releases $(cat main.ssh)" >signers
must ssh-keygen -Y verify -f signers -I releases -n file -s notes.sig <notes

[ "$(grep -c 'is signed with key main' token.log)" = 5 ] || fail "five signatures did not make five requests: $(cat token.log)"
kill "$token"
wait "$token" || true
absent "$sockets/token"
