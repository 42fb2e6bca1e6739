# shellcheck shell=bash disable=SC2154
# The ring takes over an existing key. Files that it cannot import, and coordinators that could not fail over, are refused.
use_postgres
use_softhsm
database=(--database-url "$db_url" --database-password-file "$db_password")
says 1 --database-password-file cs up --machines --coordinators 3 --database-url "$db_url"
says 1 'neither may be lost' cs up --machines --coordinators 2 "${database[@]}"

# With a prime that is 1 modulo 4, the key has the family 'plain'.
until must openssl genrsa -out own.key 3072 && primes_of own.key | has_line '[159d]$'; do :; done
echo 'open sesame' >passphrase
echo 'open barley' >wrong
must openssl pkcs8 -topk8 -v2 aes-256-cbc -in own.key -passout file:passphrase -out own.enc
# not_imported FILE PATTERN [OPTION...]
not_imported() {
  says 1 "$2" cs ring create --machines --ring bad --bits 2048 --threshold 2 --devices 2 --import-key "$1" "${@:3}"
  lacks said 'internal error'
  absent "$COUNTERSIGN_HOME/rings/bad"
}
must openssl genrsa -3 -out three.key 2048
must openssl genrsa -out small.key 1024
must openssl ecparam -name prime256v1 -genkey -noout -out ec.key
must openssl dsaparam -genkey -noout -out dsa.key 1024
# One byte of the private exponent, which is the fourth integer, is changed.
must openssl rsa -traditional -in own.key -outform DER -out inconsistent.key
at=$(($(openssl asn1parse -inform DER -in inconsistent.key | awk -F: '/INTEGER/ && ++n == 4 { print $1 + 0 }') + 100))
printf '%b' "\\0$(printf %o $(($(od -An -tu1 -j $at -N 1 inconsistent.key) ^ 1)))" | dd of=inconsistent.key bs=1 seek=$at conv=notrunc status=none
not_imported three.key import:exponent
not_imported small.key import:size
not_imported ec.key import:type
not_imported dsa.key import:type
not_imported own.enc import:passphrase-missing
not_imported own.enc 'import:passphrase)' --import-passphrase-file wrong
not_imported wrong import:form
not_imported nothing-here 'does not exist'
not_imported inconsistent.key import:private-exponent

JAVA_TOOL_OPTIONS=$COUNTERSIGN_CLIENT_OPTS must "$countersign" ring create --machines --bits 2048 --devices 2 --threshold 2 --heartbeat-sources 1 --coordinators 3 "${database[@]}" \
  --import-key own.enc --import-passphrase-file passphrase
own_process coordinator-{1,2,3}
must cs up --one-process --wait 600
eventually can_fail_over coordinator-{1,2,3}
must cs up --one-process --service --wait 600
grep '^ *countersign service do ' said >"$work/first-call"
keep_public_key
signs_as_openssl main own.key plain
says 3 '' cs sign "$(document)" --mode serial
says 1 'new ring only' cs up --import-key own.enc
says 1 'key openpgp set main' cs key public main --as openpgp --user-id Imported
must cs key public main --as openpgp --user-id Imported --never-published -o imported.asc --wait "$limit"

printf 'cert-type = P12\ncert = "%s"\npass = "%s"\n' "$ring/client/keys/tls.p12" "$(cat "$ring/client/keys/tls.passphrase")" >"$work/operator.conf"
cp "$ring/policy.conf" "$work/policy.conf"
eventually health .ready
