# shellcheck shell=bash disable=SC2154
# The running devices get a locked CA key by a second ceremony. People approve its root, a certificate, a revocation and another chain.
echo 'version = 2, ring = team, lead = basalt
keys = [ { name = ca, purposes = [ x509, crl, ocsp, csr ], bits = 2048, threshold = 2, quorum = 2 } ]' >keys.conf
must cs key add keys.conf --output keys.plan
table=$(free_address)
"$countersign" ring ceremony table keys.plan --listen "$table" --home "$PWD/table" 2>table.log &
joined=($!)
for device in amber basalt cobalt; do
  "$countersign" ring join --plan "$(sha256sum <keys.plan | cut -c1-64)" --seat $device --table "$table" --home "$work/machines/$device" \
    --accept-roster 2>$device.log &
  joined+=($!)
done
for pid in "${joined[@]}"; do wait "$pid" || fail "the ceremony: $(tail ./*.log)"; done
transcript=$(echo table/ceremonies/team-*/transcript)
approved key add "$transcript"
locks ca 'request; locked (2 of ada, bo, cy, dee): amber, basalt, cobalt'
# Whichever byte of a transcript is changed, it is found.
sample=(500)
[ -z "${FULL:-}" ] || sample=()
must test_program deploy.ceremony.EveryOctet "$transcript" "$seed" "${sample[@]}"

approved ca init --subject 'CN=Team Root,O=Example' -o "$work/root.pem"
for name in www mail; do
  must openssl req -new -nodes -newkey ed25519 -keyout $name.key -out $name.csr -subj /CN=$name.example.com
  approved ca issue $name.csr --profile server -o "$work/$name.pem"
done
approved ca revoke "$work/mail.pem" --reason key-compromise -o ca.crl
says 0 'www.pem: OK' openssl verify -x509_strict -crl_check -CAfile "$work/root.pem" -CRLfile ca.crl "$work/www.pem"
says 2 'certificate revoked' openssl verify -crl_check -CAfile "$work/root.pem" -CRLfile ca.crl "$work/mail.pem"

must openssl req -x509 -nodes -newkey ed25519 -keyout parent.key -out parent.pem -subj /CN=Parent
must openssl x509 -in "$work/root.pem" -CA parent.pem -CAkey parent.key -out under.pem
approved ca import "$PWD/under.pem" "$PWD/parent.pem"
must cs ca chain -o chain.pem
lacks said warning
must cmp chain.pem <(cat under.pem parent.pem)

# Each key makes the later starts, changes of cards and resharings longer.
says 3 'can never revoke its certificates' cs key delete ca --yes
approved key delete ca --lose-key ca --yes
