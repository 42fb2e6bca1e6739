#!/usr/bin/env bash
# A licensed release from the ring to its terminals: offline, with curl and jose alone, and with fetch in every suite.
# Needs curl, jq, jose and openssl.
# shellcheck source=deploy/acceptance/lib.sh
. "$(dirname "$0")/lib.sh"
ring=$COUNTERSIGN_HOME/rings/local
export no_proxy='*'
cd "$work"

cs() { "$countersign" "$@" >cs.out 2>&1 </dev/null || fail "countersign $*: $(cat cs.out)"; }
# refuses EXIT CAUSE WORD...
refuses() {
  local got=0
  "$countersign" "${@:3}" >cs.out 2>&1 </dev/null || got=$?
  [[ $got == "$1" && $(<cs.out) == *"$2"* ]] || fail "${*:3}: exit $got, want $1 and '$2': $(cat cs.out)"
}
new_key=(-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2)
authority() { openssl req -x509 "${new_key[@]}" -subj "/CN=$1" -keyout "$1.key" -out "$1.pem" 2>/dev/null; }
# certify SERIAL AUTHORITY
certify() {
  openssl req -x509 "${new_key[@]}" -subj "/serialNumber=$1" -CA "$2.pem" -CAkey "$2.key" \
    -addext basicConstraints=critical,CA:FALSE -keyout "$1.key" -out "$1.pem" 2>/dev/null
}
holds() { tar -xOf "$1" package | cmp -s - pump.tar || fail "$1 holds another package"; }
policy_is() { curl -sS --cacert service.pem "$url/v1/health" | jq -e ".ready and .policy == $1"; }

authority maker
authority stranger
certify P-1 maker
certify P-2 maker
certify P-3 stranger
mkdir files
head -c 2500000 /dev/urandom >files/firmware
tar -C files -cf pump.tar firmware

cs up --service --bits 2048 --devices 2 --threshold 2 --heartbeat-sources 0 --wait 300
url=https://$(address service | tr ' ' :)
cp "$nodes/service/service/tls.pem" service.pem
cs admin add-key releases --purpose licence --yes
cs release pump.tar --product pump --version 1.0 --until 2d -o pump.bundle
cs release latest pump.bundle -o pump.latest
cs release trust -o trust.jwks
cs install pump.bundle --trust trust.jwks --into offline
cmp -s offline/current/firmware files/firmware || fail "install gave other files"
say "the ring licenses a package, and install takes it offline"

suites=(message-recovery needham-schroeder-lowe x509-two-way authenticated-dh broadcast broadcast-dh anonymous-rsa anonymous-dh)
terms="licence-key = releases, manufacturers = maker, publishers = $(grep -o '"ring:[^"]*"' "$ring/policy.conf" | sed -n 1p)"
sed 's/^serial = 1/serial = 2/' "$ring/policy.conf" - >policy.conf <<END
manufacturers { maker = "$(openssl x509 -in maker.pem -outform der | base64 -w0)" }
products {
  pump { $terms, tickets = true, suites = [jose$(printf ', %s' "${suites[@]}")] }
  valve { $terms }
}
END
cs admin policy policy.conf --yes
until_true 60 policy_is 2
cs service trust trust.jwks
cs service publish pump.bundle --latest pump.latest
pieces=$(echo "$nodes"/service/service/mirror/*.pieces)

openssl x509 -in P-1.pem -outform der -out terminal.der
# The DER of an EC key has d at byte 8, and ends with x and y.
number() { openssl ec -in P-1.key -outform der 2>/dev/null | tail -c "$1" | head -c 32 | jose b64 enc -I -; }
printf '{"kty":"EC","crv":"P-256","d":"%s","x":"%s","y":"%s"}' "$(number +8)" "$(number 64)" "$(number 32)" >terminal.jwk
jq '.keys[] | select(.purpose == "link" and .kty == "EC")' trust.jwks >service.jwk
jq '.keys[] | select(.purpose == "licence")' trust.jwks >issuer.jwk
"$root/deploy/docs/examples/terminal.sh" "$url" pump P-1 by-hand.tar >cs.out 2>&1 || fail "the shell terminal: $(cat cs.out)"
cmp -s by-hand.tar pump.tar || fail "the shell terminal got another package"
say "a terminal of curl, jose and sha256sum fetches, opens and checks the package"

anybody=(--from "$url" --trust trust.jwks)
first=("${anybody[@]}" --key P-1.key --cert P-1.pem)
cs fetch pump "${first[@]}" --ticket --into online
cmp -s online/current/firmware files/firmware || fail "fetch installed other files"
for suite in "${suites[@]}"; do
  case $suite in
    broadcast* | anonymous*) cs fetch pump "${anybody[@]}" --suite "$suite" -o "$suite.bundle" ;;
    *) cs fetch pump "${first[@]}" --suite "$suite" -o "$suite.bundle" ;;
  esac
  holds "$suite.bundle"
done
say "fetch installs with a ticket, and gets the package in each of the ${#suites[@]} further suites"

cs service deliver pump --to P-1.pem -o delivery
refuses 6 "another recipient" fetch pump "${anybody[@]}" --key P-2.key --cert P-2.pem --delivery delivery
refuses 3 "not issued by a manufacturer" fetch pump "${anybody[@]}" --key P-3.key --cert P-3.pem
refuses 3 "does not allow the suite" fetch valve "${anybody[@]}" --suite anonymous-dh
say "another recipient, an uncertified terminal and a suite outside the policy are refused"

cp "$pieces" intact
printf changed | dd of="$pieces" bs=1 seek=1500000 conv=notrunc status=none
refuses 6 "piece 1 of the package was changed" fetch pump "${first[@]}" --delivery delivery
[ ! -e pump-1.0.bundle ] || fail "a changed package gave a bundle"
cp intact "$pieces"
cs fetch pump "${first[@]}" --delivery delivery
grep -q "resuming at 1048576" cs.out || fail "fetch did not resume: $(cat cs.out)"
cmp -s pump-1.0.bundle pump.bundle || fail "the fetched bundle differs from the released one"
say "with a delivery that the service wrote, fetch refuses a changed byte, and resumes once it is repaired"

for entry in release-published delivery-written '"suite":"authenticated-dh"' link-certificate; do
  grep -rqF "$entry" "$nodes/service/log" || fail "the audit log lacks $entry"
done
say "the service's audit log has the publication, the deliveries and the refusals"
