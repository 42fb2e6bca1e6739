# shellcheck shell=bash disable=SC2154
# Makes the ring. $work gets each key's public key KEY.pem, OpenPGP keys KEY.asc, and certificates KEY.crt under root.pem.
new_cards pia ravi
cheapen pia ravi
must cs up --machines --one-process --bits 2048 --devices 3 --threshold 2 --heartbeat-sources 0 --wait 600
must cs member add "$people"/{pia,ravi}.enrol --device all --no-key --accept-enrolments --wait "$limit"
machines='threshold = 2, quorum = 2, agents = [ agents-amber, agents-basalt, agents-cobalt ]'
cat >keys.conf <<END
version = 2, ring = local, lead = basalt
keys = [
  { name = release, purpose = document, bits = 2048, threshold = 2, quorum = 2, agents = [ pia, ravi ] }
  { name = granted, purpose = document, bits = 2048, threshold = 2, quorum = 2, agents = [ pia, ravi ] }
  { name = built, purpose = document, bits = 2048, $machines }
  { name = tsa, purposes = [ timestamp, csr ], bits = 2048, $machines }
  { name = ed, purpose = document, type = ed25519, $machines }
]
END
must cs key add keys.conf --as any --unlock file --wait "$limit"
share_connection
finished key settings release --unlock request --yes

start_issuer
finished member add-requester pipeline --key main,ed,built,release --no-oidc-bind-key --oidc-issuer "$issuer" --oidc-claim ref_protected=true --yes
share_connection

for key in main ed built tsa release; do must cs key public $key -o "$work/$key.pem"; done
openpgp=(--as openpgp --user-id 'Example Releases <release@example.org>')
for key in main ed; do must cs key public $key "${openpgp[@]}" -o "$work/$key.asc" --wait "$limit"; done
soon 0 'key release, unlock request; locked (.*): amber, basalt, cobalt' cs status --all
approved key public release "${openpgp[@]}" -o "$work/release.asc"

# certify KEY EXTENDED_USAGE
certify() {
  printf 'basicConstraints = CA:FALSE\nkeyUsage = critical, digitalSignature\nextendedKeyUsage = %s\n' "$2" >extensions
  must openssl x509 -new -subj "/CN=Example $1" -force_pubkey "$work/$1.pem" -CA "$work/root.pem" -CAkey "$work/root.key" \
    -extfile extensions -days 30 -out "$work/$1.crt"
}
must openssl req -x509 -newkey rsa:2048 -noenc -subj '/CN=Example Root' -days 60 -keyout "$work/root.key" -out "$work/root.pem"
for key in main built release; do certify $key codeSigning; done
certify tsa 'critical, timeStamping'
