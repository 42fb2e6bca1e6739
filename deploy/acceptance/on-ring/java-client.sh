#!/usr/bin/env bash
# The programs in docs/java-client.md sign files, with no Akka, database driver or server code on their class path.
set -euo pipefail
deploy=$(cd "$(dirname "$0")/../.." && pwd)

fail() {
  echo "   FAILED: $*" >&2
  exit 1
}

# shellcheck disable=SC2016 # The backticks are Markdown's.
awk '/^```/ { file = ""; if ($0 == "```java") file = (++n == 1 ? "Sign.java" : n == 2 ? "SignJwt.java" : "Archive.java"); next } file { print >file }' "$deploy/docs/java-client.md"
path=$deploy/client/target/classes:$deploy/../protocol/target/classes
for library in config bcprov bcpkix bcutil bcpg nimbus-jose-jwt jackson-core jackson-databind jackson-annotations jackson-dataformat-cbor jna conscrypt slf4j-api jspecify; do
  path=$path$(printf ':%s' "$deploy/target/lib/$library"-*.jar)
done
javac -J-XX:TieredStopAtLevel=1 -proc:none -cp "$path" Archive.java || fail "the program for the crypto service"
conf=$COUNTERSIGN_HOME/rings/local/client/client.conf

"$CS" key public main >main.pem
echo small >small
# Too large to travel with the request, so only its digest is sent.
head -c 3000000 /dev/zero >large
for file in small large; do
  java -XX:TieredStopAtLevel=1 -cp "$path" Sign.java "$conf" "$file" 2>log || fail "$file: $(cat log)"
  openssl dgst -sha256 -verify main.pem -signature "$file.sig" "$file" >/dev/null || fail "the signature of $file"
done

echo '{"sub":"ada"}' >claims
java -XX:TieredStopAtLevel=1 -cp "$path" SignJwt.java "$conf" claims 2>log || fail "a JWT: $(cat log)"
signature=$(cut -d. -f3 claims.jwt)
while [ $((${#signature} % 4)) -ne 0 ]; do signature+='='; done
printf %s "$signature" | basenc --base64url -d >claims.sig
printf %s "$(cut -d. -f1,2 claims.jwt)" | openssl dgst -sha256 -verify main.pem -signature claims.sig >/dev/null || fail "the JWT's signature"

cp -a "$(dirname "$conf")" exposed
chmod 644 exposed/keys/identity.pem
if java -XX:TieredStopAtLevel=1 -cp "$path" Sign.java exposed/client.conf small 2>log; then fail "it used a key that others can read"; fi
grep -q 'identity.pem is accessible by other users' log || fail "a readable key: $(cat log)"
