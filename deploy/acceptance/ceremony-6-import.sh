#!/usr/bin/env bash
# Issue 4, item 6: a key that users have already becomes a ring's key; the ring then signs as openssl does with the whole key.
. "$(dirname "$0")/lib.sh"

printf 'a document of today' >"$work/document"

# signs_as KEY RING FAMILY: the ring's signature is that of the whole key, octet for octet, and the ring says that the key was imported.
signs_as() {
  expect 0 "$countersign" sign "$work/document" --ring "$2" -o "$work/$2.sig"
  openssl dgst -sha256 -sign "$1" "${opened[@]}" -out "$work/$2.whole" "$work/document"
  cmp "$work/$2.sig" "$work/$2.whole" || fail "$2: ring and openssl differ"
  openssl pkey -in "$1" "${opened[@]}" -pubout -out "$work/$2.pem"
  "$countersign" key public main --ring "$2" 2>"$work/said" | diff -q - "$work/$2.pem" >/dev/null || fail "$2 has another public key"
  grep -q 'existed whole once' "$work/said" || fail "key public does not say that the key was imported"
  "$countersign" status --ring "$2" | grep ' main .*imported' >/dev/null || fail "status does not say that the key was imported"
  "$countersign" status --ring "$2" | grep "main/$3" >/dev/null || fail "no device has a share of family $3"
}

# Until the family is the wanted one: both primes 3 modulo 4 (add), or one of them not (plain).
genrsa() {
  local found=""
  while [ "$found" != "$2" ]; do
    openssl genrsa -out "$3" "$1" 2>/dev/null
    # The last hexadecimal digit of both primes tells.
    found=$(openssl rsa -in "$3" -noout -text | awk '
      /^[a-z]/ { if (prime && last !~ /[37bf]$/) other = 1; prime = /^prime[12]:/; next }
      prime { gsub(/[ :]/, ""); last = $0 }
      END { print other ? "plain" : "add" }')
  done
}

genrsa 3072 add "$work/own.key"
printf 'open sesame\n' >"$work/passphrase"
printf 'open barley\n' >"$work/wrong"
openssl pkcs8 -topk8 -v2 aes-256-cbc -in "$work/own.key" -passout "file:$work/passphrase" -out "$work/own.enc"
opened=(-passin "file:$work/passphrase")

# refused FILE WORDS [OPTION...]: exit 1, one clear sentence with these words, and no ring.
refused() {
  local file=$1 words=$2
  shift 2
  expect 1 "$countersign" ring create --ring bad --bits 2048 --threshold 2 --devices 2 --import-key "$file" "$@" 2>"$work/err"
  grep -q "$words" "$work/err" || fail "want '$words', got: $(cat "$work/err")"
  grep -q 'internal error' "$work/err" && fail "no clear sentence: $(cat "$work/err")"
  [ ! -e "$COUNTERSIGN_HOME/rings/bad" ] || fail "a ring was made of $file"
  say "$(tail -1 "$work/err" | sed "s,$work/,,g")"
}
openssl genrsa -3 -out "$work/three.key" 2048 2>/dev/null
refused "$work/three.key" 'import:exponent'
openssl genrsa -out "$work/small.key" 1024 2>/dev/null
refused "$work/small.key" 'import:size'
openssl ecparam -name prime256v1 -genkey -noout -out "$work/ec.key"
refused "$work/ec.key" 'import:type'
openssl dsaparam -genkey -noout -out "$work/dsa.key" 1024 2>/dev/null
refused "$work/dsa.key" 'import:type'
refused "$work/own.enc" 'import:passphrase-missing'
refused "$work/own.enc" 'import:passphrase)' --import-passphrase-file "$work/wrong"
refused "$work/document" 'import:form'
refused "$work/nothing-here" 'does not exist'
# The private exponent, changed in one octet of the DER file: openssl says where it begins.
openssl rsa -traditional -in "$work/own.key" -outform DER -out "$work/inconsistent.key" 2>/dev/null
at=$(openssl asn1parse -inform DER -in "$work/inconsistent.key" | awk -F: '/INTEGER/ && ++n == 4 { print $1 + 0 }')
octet=$(od -An -tu1 -j $((at + 100)) -N 1 "$work/inconsistent.key")
printf "\\$(printf '%03o' $((octet ^ 1)))" | dd of="$work/inconsistent.key" bs=1 seek=$((at + 100)) conv=notrunc status=none
refused "$work/inconsistent.key" 'import:private-exponent'

expect 0 "$countersign" up --ring own --bits 2048 --threshold 3 --devices 5 --import-key "$work/own.enc" --import-passphrase-file "$work/passphrase"
signs_as "$work/own.enc" own add
expect 1 "$countersign" up --ring own --import-key "$work/own.enc" 2>"$work/err"
grep -q 'new ring only' "$work/err" || fail "a key for a ring that exists: $(cat "$work/err")"
expect 0 "$countersign" down --ring own
say "3072 bits, encrypted, 3 of 5: ring and openssl sign the same octets"

opened=()
genrsa 2048 plain "$work/other.key"
expect 0 "$countersign" up --ring other --bits 2048 --threshold 2 --devices 3 --import-key "$work/other.key"
signs_as "$work/other.key" other plain
expect 3 "$countersign" sign "$work/document" --ring other --mode serial --force -o "$work/serial.sig" 2>"$work/err" ||
  fail "serial mode: $(cat "$work/err")"
expect 0 "$countersign" down --ring other
say "2048 bits, a prime that is 1 modulo 4, 2 of 3: the same; serial mode is refused"
