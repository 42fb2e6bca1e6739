# shellcheck shell=bash disable=SC2154
# The HTTP API with curl, the manual's examples for curl and for Java, and a flood of silent connections.
docs=$root/deploy/docs
client=$COUNTERSIGN_HOME/rings/local/client

address=$(sed -n 's/.*host = "\([^"]*\)", port = \([0-9]*\).*/\1:\2/p' "$client/client.conf")
cs member token certificates >trusted.pem
printf 'cert-type = P12\ncert = "%s"\npass = "%s"\n' "$client/keys/tls.p12" "$(cat "$client/keys/tls.passphrase")" >requester.conf
# call PATH [CURL_OPTION...]: prints the head and the body.
call() { curl -sS --max-time "$limit" --config requester.conf --cacert trusted.pem --include "${@:2}" "https://$address$1"; }
says 0 'BEGIN PUBLIC KEY' call /v1/keys/main/public.pem
says 0 '^HTTP/1.1 200' call /v1/openapi.json --head
says 0 '^Allow: GET, HEAD' call /v1/status -X DELETE

awk '/^```$/ { copy = 0 } copy; /^```bash$/ { copy = 1 }' "$docs/reference/api.md" >example.sh
mkdir bin
ln -s "$scenarios/command.sh" bin/countersign
start_command_server
PATH=$PWD/bin:$PATH says 0 '^Verified OK$' bash -euo pipefail example.sh

# The Java programs have no Akka, database driver or server code on their class path.
# shellcheck disable=SC2016 # The backticks are Markdown's.
awk '/^```/ { if (file) printf "%s", text >file; file = text = ""; next }
  /^public class / { file = $3 ".java" }
  { text = text $0 "\n" }' "$docs/develop/java-client.md"
path=$root/deploy/client/target/classes:$root/protocol/target/classes
for library in config bcprov bcpkix bcutil bcpg nimbus-jose-jwt jackson-{core,databind,annotations,dataformat-cbor} jna conscrypt slf4j-api jspecify; do
  path=$path$(printf ':%s' "$root/deploy/target/lib/$library"-*.jar)
done
must javac -J-XX:TieredStopAtLevel=1 -proc:none -cp "$path" Sign.java SignJwt.java Archive.java
program() { java -XX:TieredStopAtLevel=1 -cp ".:$path" "$@"; }
echo small >small
# Too large to travel with the request, so only its digest is sent.
head -c 3000000 /dev/zero >large
for file in small large; do
  must program Sign "$client/client.conf" $file
  verifies $file
done
echo '{"sub":"ada"}' >claims
must program SignJwt "$client/client.conf" claims
printf %s "$(cut -d. -f1,2 claims.jwt)" >token
printf %s== "$(cut -d. -f3 claims.jwt)" | basenc --base64url -d >token.sig
verifies token
cp -a "$client" exposed
chmod 644 exposed/keys/identity.pem
says 1 'identity.pem is accessible by other users' program Sign exposed/client.conf small

# 900 silent connections to a device's cluster port do not end it, and the ring signs meanwhile.
start_command_server
before=$(pid_of amber) oldest=''
read -r host port < <(address amber)
for _ in $(seq 900); do
  exec {connection}<>"/dev/tcp/$host/$port" || fail "amber stopped accepting connections"
  oldest=${oldest:-$connection}
done
status=0
read -r -t "$limit" -u "$oldest" _ 2>/dev/null || status=$?
[ "$status" -lt 128 ] || fail "amber did not close the oldest connection"
signs
[ "$(pid_of amber)" = "$before" ] || fail "amber was restarted"
must kill -0 "$before"
