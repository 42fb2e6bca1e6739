# shellcheck shell=bash disable=SC2154
# A licensed release goes from the ring to its terminals: offline, with curl and jose alone, and with fetch in every suite.
new_key=(-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2)
authority() { openssl req -x509 "${new_key[@]}" -subj "/CN=$1" -keyout "$1.key" -out "$1.pem" 2>/dev/null; }
# certify SERIAL AUTHORITY
certify() {
  openssl req -x509 "${new_key[@]}" -subj "/serialNumber=$1" -CA "$2.pem" -CAkey "$2.key" \
    -addext basicConstraints=critical,CA:FALSE -keyout "$1.key" -out "$1.pem" 2>/dev/null
}
holds() { tar -xOf "$1" package | cmp -s - pump.tar || fail "$1 holds another package"; }

authority maker
authority stranger
certify P-1 maker
certify P-2 maker
certify P-3 stranger
mkdir files
head -c 2500000 /dev/urandom >files/firmware
ln -s firmware files/active
ln -s ../elsewhere files/leaving
tar -C files --format=v7 -cf pump.tar firmware active
tar -C files -cf leaving.tar firmware leaving
rm files/leaving

url=$(url_of service)
cp "$nodes/service/service/tls.pem" service.pem
must cs key add releases --purpose licence --yes
says 1 "leaves the package" cs release leaving.tar --product pump --version 1.0 --until 2d
absent leaving.tar.bundle.pending
must cs release pump.tar --product pump --version 1.0 --until 2d -o pump.bundle
must cs release latest pump.bundle -o pump.latest
must cs release trust -o trust.jwks
must cs release install pump.bundle --trust trust.jwks --into offline
must cmp offline/current/active files/firmware

suites=(message-recovery needham-schroeder-lowe x509-two-way authenticated-dh broadcast broadcast-dh anonymous-rsa anonymous-dh)
terms="licence-key = releases, manufacturers = maker, publishers = $(grep -o '"ring:[^"]*"' "$ring/policy.conf" | sed -n 1p)"
next_policy <<END
manufacturers { maker = "$(openssl x509 -in maker.pem -outform der | base64 -w0)" }
products {
  pump { $terms, tickets = true, suites = [jose$(printf ', %s' "${suites[@]}")] }
  valve { $terms }
}
END
must cs release trust-service trust.jwks
must cs release publish pump.bundle --latest pump.latest
pieces=$(echo "$nodes"/service/service/mirror/*.pieces)

openssl x509 -in P-1.pem -outform der -out terminal.der
# The DER of an EC key has d at byte 8, and ends with x and y.
number() { openssl ec -in P-1.key -outform der 2>/dev/null | tail -c "$1" | head -c 32 | jose b64 enc -I -; }
printf '{"kty":"EC","crv":"P-256","d":"%s","x":"%s","y":"%s"}' "$(number +8)" "$(number 64)" "$(number 32)" >terminal.jwk
jq '.keys[] | select(.purpose == "link" and .kty == "EC")' trust.jwks >service.jwk
jq '.keys[] | select(.purpose == "licence")' trust.jwks >issuer.jwk
must "$root/deploy/docs/examples/terminal.sh" "$url" pump P-1 by-hand.tar
must cmp by-hand.tar pump.tar

anybody=(--from "$url" --trust trust.jwks)
first=("${anybody[@]}" --key P-1.key --cert P-1.pem)
must cs release fetch pump "${first[@]}" --ticket --into online
must cmp online/current/firmware files/firmware
for suite in "${suites[@]}"; do
  case $suite in
    broadcast* | anonymous*) must cs release fetch pump "${anybody[@]}" --suite "$suite" -o "$suite.bundle" ;;
    *) must cs release fetch pump "${first[@]}" --suite "$suite" -o "$suite.bundle" ;;
  esac
  holds "$suite.bundle"
done

must cs release deliver pump --to P-1.pem -o delivery
says 6 "another recipient" cs release fetch pump "${anybody[@]}" --key P-2.key --cert P-2.pem --delivery delivery
says 3 "not issued by a manufacturer" cs release fetch pump "${anybody[@]}" --key P-3.key --cert P-3.pem
says 3 "does not allow the suite" cs release fetch valve "${anybody[@]}" --suite anonymous-dh

# One broadcast serves terminals that never ask the service.
must cs release deliver pump --broadcast -o for-all
listen=(--mirror "$url/v1/mirror" --trust trust.jwks --delivery for-all)
must cs release fetch pump "${listen[@]}" -o heard-1.bundle
must cs release fetch pump "${listen[@]}" --key P-2.key --cert P-2.pem -o heard-2.bundle
for n in 1 2; do holds heard-$n.bundle; done
says 6 '' cs release fetch valve "${listen[@]}"
says 3 'does not allow the suite' cs release deliver valve --broadcast

cp "$pieces" intact
printf changed | dd of="$pieces" bs=1 seek=1500000 conv=notrunc status=none
says 6 "piece 1 of the package was changed" cs release fetch pump "${first[@]}" --delivery delivery
absent pump-1.0.bundle
cp intact "$pieces"
says 0 'resuming at 1048576' cs release fetch pump "${first[@]}" --delivery delivery
must cmp pump-1.0.bundle pump.bundle

# Both sets of link keys serve until the rotation is finished.
cp trust.jwks new.jwks
must cs service key rotate-link
must cs release trust-service new.jwks
says 1 differ cmp trust.jwks new.jwks
fetch_with() { cs release fetch pump --from "$url" --trust "$1.jwks" --key P-1.key --cert P-1.pem --into online "${@:2}"; }
for file in trust new; do must fetch_with $file --suite x509-two-way; done
says 1 'add --yes' cs service key rotate-link --finish --non-interactive
says 0 'retire-link' cs service key rotate-link --finish --yes
must cs service key retire-link "$(grep -oE '[0-9a-f]{64}' said)" --yes
says 3 'another recipient' fetch_with trust
must fetch_with new

for entry in link-keys-rotated release-published delivery-written '"suite":"authenticated-dh"' link-certificate; do
  grep -rqF "$entry" "$nodes/service/log" || fail "the audit log lacks $entry"
done
