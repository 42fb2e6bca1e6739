#!/usr/bin/env bash
# A terminal made of curl, jose and coreutils. It fetches, opens and checks a package.
# Usage: terminal.sh URL PRODUCT SERIAL OUTPUT [MIRROR], in a directory with these files:
#   terminal.jwk  its P-256 key          terminal.der  its certificate
#   service.jwk   the service's EC key   issuer.jwk    the ring's licence key
#   service.pem   the service's TLS certificate, or that of its CA
set -euo pipefail
url=$1 product=$2 serial=$3 output=$4 mirror=${5:-$1/v1/mirror}
tmp=$(mktemp -d)
trap 'rm -rf "$tmp"' EXIT

fail() { echo "terminal: $*" >&2 && exit 1; }
get() { curl -sS --fail-with-body --cacert service.pem "$@"; }
b64() { jose b64 enc -I -; }
text() { jose fmt -j "$tmp/$1" -g "$2" -u-; }
number() { jose fmt -j "$tmp/$1" -g "$2" -o-; }
# verify NAME JWS KEY: checks the type and the signature, and saves the payload under NAME.
verify() {
  printf %s "${2%%.*}" | jose b64 dec -i - -O "$tmp/header"
  [[ $(text header typ) == "countersign-$1+jws" ]] || fail "the $1 has another type"
  printf %s "$2" | jose jws ver -i - -k "$3" -O "$tmp/$1" || fail "the signature of the $1 is wrong"
  [[ $(text "$1" product) == "$product" ]] || fail "the $1 is for another product"
  [ "$(number "$1" until)" -gt "$now" ] || fail "the $1 has expired"
}

now=$(date +%s)
nonce=$(head -c 16 /dev/urandom | b64)
printf '{"v":1,"recipient":"%s","product":"%s","time":%d,"nonce":"%s"}' "$(jose jwk thp -a S256 -i service.jwk)" "$product" "$now" "$nonce" |
  jose jws sig -I - -k terminal.jwk -c -o "$tmp/request" \
    -s "{\"protected\":{\"alg\":\"ES256\",\"typ\":\"countersign-request+jws\",\"x5c\":[\"$(base64 -w0 terminal.der)\"]}}"
get --data-binary "@$tmp/request" -o "$tmp/answer" "$url/v1/link/$product/jose" || fail "refused: $(cat "$tmp/answer")"

verify delivery "$(jose jwe dec -i "$tmp/answer" -k terminal.jwk)" service.jwk
[[ $(text delivery recipient) == "$serial" && $(text delivery nonce) == "$nonce" ]] || fail "the delivery answers another request"
verify licence "$(text delivery licence)" issuer.jwk
[[ $(text licence recipient) == @(|"$serial") ]] || fail "the licence is for another terminal"
[ "$(number licence notBefore)" -le $((now + 300)) ] || fail "the licence is not yet valid"
verify latest "$(text delivery latest)" issuer.jwk
[[ $(text latest sha256) == "$(text licence sha256)" ]] || fail "this is not the latest package"

# Each piece is the ciphertext and tag of a JWE, whose IV is the piece's number.
printf '{"kty":"oct","k":"%s"}' "$(text delivery key)" >"$tmp/key"
get --location "$mirror/$(text delivery file)" | split -b $((1024 * 1024 + 16)) -d -a 12 - "$tmp/piece."
for piece in "$tmp"/piece.*; do
  printf '%s..%s.%s.%s' "$(printf '{"alg":"dir","enc":"A256GCM"}' | b64)" "$(printf %s "${piece##*.}" | b64)" \
    "$(head -c -16 "$piece" | b64)" "$(tail -c 16 "$piece" | b64)" |
    jose jwe dec -i - -k "$tmp/key" || fail "piece ${piece##*.} was changed"
done >"$tmp/package"
echo "$(text licence sha256)  $tmp/package" | sha256sum --check --status || fail "the package has another hash"
mv "$tmp/package" "$output"
echo "$output is $product $(text licence version)"
