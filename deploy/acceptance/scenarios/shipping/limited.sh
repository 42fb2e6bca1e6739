# shellcheck shell=bash disable=SC2154
# A key is limited to OpenPGP, and counts only people who compared. It stays usable, and widens only with its own signature.
mkdir dist
for name in app lib; do echo "the $name" >dist/$name.tar; done
for format in sshsig openpgp; do must cs sign dist/app.tar --as $format -o mixed.$format --wait "$limit"; done
soon '[0-9]*' 'key main has signed as .*openpgp and .*sshsig' cs status

cat >keys.conf <<END
version = 2, ring = local, lead = amber
keys = [ { name = strict, purpose = document, type = ed25519, threshold = 2, quorum = 2, agents = [ pia, ravi ] } ]
END
says 1 'no spare card' cs key add keys.conf --as openpgp
must cs key add keys.conf --as openpgp --unlock file --wait "$limit"
says 3 "'app.tar' is asked for as sshsig, and the key signs only as openpgp" cs sign dist/*.tar --key strict --as sshsig -o refused/ --wait 0
says 3 'takes no grant' cs request grant --key strict --count 1 --valid-for 1h --wait 0

approved key public strict --as openpgp --user-id 'Strict <strict@example.org>' -o first.asc
approved key openpgp expire first.asc 2090-01-01 -o "$work/strict.asc"
approved ca csr --key strict --subject 'O=Example,CN=Strict' -o strict.csr
must openssl req -verify -noout -in strict.csr
finished key settings strict --no-owner-consent --unlock request --yes
finished key refresh strict --yes
soon 4 'pending person  pia' cs ring rehearse --key strict
for name in pia ravi; do says 0 'has answered' at $name ring rehearse --card "$(card_of $name)"; done
soon 0 'proved  person  ravi' cs ring rehearse --key strict

sign=(sign dist/app.tar dist/lib.tar --key strict --as openpgp -o signed/ --evidence)
says '[45]' 'only approvers who compare their own copy count' cs "${sign[@]}" --wait 0
id=$(asked)
says 3 'counts only approvers who compared' at pia approve "$id" --yes
for name in pia ravi; do must at $name approve "$id" --document "$PWD/dist" --yes; done
must cs "${sign[@]}" --wait "$limit"
must sq verify --signer-cert "$work/strict.asc" --detached signed/app.tar.asc dist/app.tar
verify=(cs verify dist/app.tar signed/app.tar.asc --evidence signed/app.tar.asc.evidence --require key=strict)
says 0 'compared with their own copy: pia, ravi' "${verify[@]}" --require compared=2 --require format=openpgp
says 14 '2 people compared' "${verify[@]}" --require compared=3
soon 0 'compared with their own copy: pia, ravi' cs request list --key strict --state signed

# Machines approve for the admin key at once, so only the key's own people can be missing.
approved key limits strict --compare optional --yes
says 0 'compare  *optional' cs key limits strict

finished backup amber --custodians pia,ravi --need 2 -o usb --yes
with_cards pia ravi
says 0 'key strict: locked by its approvers' cs backup verify usb/amber-*.backup "${cards[@]}"
