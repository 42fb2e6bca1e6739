# shellcheck shell=bash disable=SC2154
# Every node and the requester are restored on an empty machine, with custodians who are elsewhere, one of them with a PKCS#11 token.
# A revoked device stays away, and the restored ones sign only once a record lists them.
people=$work/people
new_token east 'the PIN of east'
echo pkcs11:token=east >"$people/east.uri"
new_card east

says 0 'cobalt is in' "$countersign" backup --all --custodians "$people/north.enrol,$people/east.enrol" --accept-enrolments -o usb --wait "$limit"
pin=$(fingerprint)
has said "$pin"
mv usb/cobalt-*.backup cobalt.backup
must cs member revoke cobalt --yes
says 3 'cobalt is revoked' cs backup restore cobalt.backup
rm usb/coordinator-*
says 0 'coordinator is in' cs backup seal coordinator -o usb
signs
stop_ring
rm -r "$COUNTERSIGN_HOME"

says 1 'add --fingerprint' cs backup restore usb/*
says 3 'cobalt is revoked' cs backup restore cobalt.backup usb/* --fingerprint "$pin"
says 4 'its words' cs backup restore usb/* --fingerprint "$pin"
words=$(sed -n 's/.*its words: //p' said)
says 3 'other words' at north backup release restore.request --words "babab $words"
says 3 'not a custodian' at spare backup release restore.request --words "$words"
for name in north east; do says 0 $name.piece at $name backup release restore.request --words "$words"; done
says 4 'backup restore confirm' cs backup restore usb/* --fingerprint "$pin" --piece north.piece --piece east.piece --yes
must cs up --one-process --wait 600
says '[345]' '' cs sign "$(document)" --wait 5
says 0 'is active: restored' cs backup restore confirm --no-refresh --wait "$limit"
signs
