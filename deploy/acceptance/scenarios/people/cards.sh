# shellcheck shell=bash disable=SC2154
# Each person makes a card: bo on a SoftHSM2 token, dee of the keys on one that is laid out as PIV slots, the others in files.
# A card is never overwritten, and its PIN can be changed.
use_softhsm
mkdir "$people"
echo 'first long secret' >old.pin
new_token 'my token' "$(cat old.pin)"
echo 246813 >"$people/dee.pin"
new_token piv 246813
piv_key() { must pkcs11-tool --module "$softhsm" --token-label piv --login --pin 246813 --keypairgen "$@"; }
piv_key --id 02 --label 'Private key for Digital Signature' --key-type rsa:2048 --usage-sign --always-auth
piv_key --id 03 --label 'Private key for Key Management' --key-type EC:prime256v1 --usage-derive
echo 'pkcs11:token=my%20token' >"$people/bo.uri"

for name in ada bo; do
  echo "das Paßwort von $name" >"$people/$name.pin"
  at $name card new $name --pin-file old.pin --format json >made.json 2>said
  says 1 already at $name card new $name --pin-file old.pin --force
  cs card show --card "$(card_of $name)" --format json | cmp - made.json
  must at $name card pin --pin-file old.pin --new-pin-file "$people/$name.pin"
  says 1 'wrong PIN' at $name card enrol --pin-file old.pin --force
  must at $name card enrol --output "$people/$name.enrol"
  cs card show "$people/$name.enrol" --format json | cmp - made.json
done
says 1 'never overwritten' at ada card enrol --output "$people/ada.card" --force
says 1 'several tokens' cs card show --card pkcs11:
must pkcs11-tool --module "$softhsm" --token-label 'my token' --pin "$(cat "$people/bo.pin")" -O --type privkey
[ "$(grep -c 'always sensitive, never extractable, local' said)" -eq 2 ] || fail "$(cat said)"
says 0 RSA-2048 at dee card adopt dee --token pkcs11:token=piv --output "$people/dee.enrol"

# A manufacturer has put a certified key on each token, and that key certifies the user's. bo enrols with both now, and dee later.
must openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout "$work/acme.key" -out "$work/acme.pem" -subj /O=Acme -days 2
# manufacture NAME TOKEN
manufacture() {
  local token=(pkcs11-tool --module "$softhsm" --token-label "$2" --pin "$(cat "$people/$1.pin")" --id f9 --label unit)
  must openssl req -newkey rsa:2048 -nodes -keyout unit.key -out unit.pem -subj "/CN=Key 5/serialNumber=$1" -CA "$work/acme.pem" -CAkey "$work/acme.key"
  must "${token[@]}" --write-object unit.key --type privkey
  must "${token[@]}" --write-object unit.pem --type cert
  sed '/^-----/d' "$people/$1.enrol" | tr -d '\n' | cut -d. -f2 | tr _- /+ | jq -Rr '@base64d | fromjson.userKey | ascii_upcase' |
    basenc --base16 -d | openssl pkey -pubin -inform der -out user.pem
  openssl x509 -new -force_pubkey user.pem -subj /CN=slot -CA unit.pem -CAkey unit.key | cat - unit.pem >"$people/$1.chain"
}
manufacture bo 'my token'
manufacture dee piv
says 1 'the chain must lead' at dee card enrol --card-signature
must at bo card enrol --chain "$people/bo.chain" --card-signature --output "$people/bo.enrol" --force
new_cards cy
cheapen ada cy
