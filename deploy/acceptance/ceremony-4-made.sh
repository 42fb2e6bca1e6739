#!/usr/bin/env bash
# Issue 4, stage 1 (M20): devices and cards whose manufacturer openssl plays; one of another model is named, and the ceremony stops.
. "$(dirname "$0")/lib.sh"
. "$root/deploy/acceptance/library/jit.sh"
export JAVA_TOOL_OPTIONS="${late_jit[*]}"
RANDOM=$seed
at="127.0.0.1:$((210 + RANDOM % 100))"
made="$work/made"
mkdir -m 700 "$made"
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout "$work/acme.key" -out "$work/acme.pem" -subj /O=Acme -days 2 2>/dev/null

# certified KEY MODEL SERIAL OUT: what the manufacturer says of a key.
certified() {
  openssl req -new -key "$1" -subj "/O=Acme/CN=$2/serialNumber=$3" -out "$work/request" 2>/dev/null
  openssl x509 -req -in "$work/request" -CA "$work/acme.pem" -CAkey "$work/acme.key" -CAcreateserial -days 2 -out "$4" 2>/dev/null
}
card() {
  certified "$work/$1.key" "$2" "$3" "$work/$1.crt"
  openssl pkcs12 -export -name "$1" -inkey "$work/$1.key" -in "$work/$1.crt" -passout "file:$made/$1.pin" -out "$made/$1.p12"
}
number=0
for device in amber basalt; do
  openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -out "$made/$device.pem" 2>/dev/null
  certified "$made/$device.pem" "HSM 2" $((++number)) "$made/$device.made.pem"
done
for person in ada alan ben boris; do
  openssl genrsa -out "$work/$person.key" 2048 2>/dev/null
  echo "pin-of-$person" >"$made/$person.pin"
  card $person "Card 5" $((++number))
done
cat >"$work/made.conf" <<END
version = 1, ring = made, lead = amber
devices = [ { name = amber, address = "${at}01" }, { name = basalt, address = "${at}02" } ]
agents = [ { name = office, address = "${at}03", cards { amber = [ ada, alan ], basalt = [ ben, boris ] } } ]
coordinators = [ { name = hub, address = "${at}04", api = "${at}05" } ]
requesters = [ operator ]
keys = [ { name = swa, purpose = admin, bits = 2048, threshold = 2, quorum = 2 } ]
manufacturers = [ { name = acme, certificate = acme.pem, devices = [ "HSM 2" ], cards = [ "Card 5" ] } ]
END
chmod go-w "$work/made.conf" "$work/acme.pem"

card boris "Card 4" 99
expect 6 "$countersign" ring ceremony run "$work/made.conf" --made "$made" --accept-roster 2>"$work/err"
grep -q "ceremony:manufacturer: office.*boris was made by no approved manufacturer.*'Card 4'" "$work/err" || fail "who and why: $(tail -3 "$work/err")"
say "a card of another model: $(grep -o 'boris was made.*' "$work/err" | tail -1 | cut -c1-150)"

card boris "Card 5" 6
expect 0 "$countersign" ring ceremony run "$work/made.conf" --made "$made" --accept-roster 2>"$work/err"
transcript=$(ls -t "$COUNTERSIGN_HOME"/ceremonies/made-*/transcript | head -1)
expect 0 "$countersign" ring ceremony verify "$transcript" --certificates "$work/certificates" >"$work/proven"
grep 'manufacturers certify' "$work/proven" | sed 's/^/   | /'
grep -q 'certify the cards: .*ada acme Card 5 (serial 3)' "$work/proven" || fail "the transcript: $(cat "$work/proven")"
openssl x509 -in "$work/certificates/temporary/ada.pem" -noout -text -certopt ext_parse >"$work/temporary"
tr -d '\n' <"$work/temporary" | grep -q ':acme .*:Card 5 .*:3 .*:rsaEncryption' || fail "the temporary certificate: $(cat "$work/temporary")"
