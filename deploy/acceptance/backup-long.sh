#!/usr/bin/env bash
# A standby takes over; a killed restore leaves nothing or everything; a revoked device stays away; and a whole machine is restored,
# with custodians who are elsewhere, one of them with a PKCS#11 token.
# shellcheck source=deploy/acceptance/backup/common.sh
. "$(dirname "$0")/backup/common.sh"

export SOFTHSM2_CONF=$work/softhsm.conf COUNTERSIGN_PKCS11_MODULE=/usr/lib/softhsm/libsofthsm2.so
mkdir tokens
echo "directories.tokendir = $work/tokens" >"$SOFTHSM2_CONF"
softhsm2-util --init-token --free --label south --so-pin 12345678 --pin 'the PIN of south' >/dev/null
new_card north
new_card south pkcs11:token=south
new_card spare

says 0 . "$countersign" up --bits 2048 --devices 3 --threshold 2 --heartbeat-sources 0 --wait 300
"$countersign" key public main >main.pem
mv "$nodes/amber/keys/shares.passphrase" outside.passphrase
sed -i "s|keys/shares.passphrase|\"$work/outside.passphrase\"|" "$nodes/amber/node.conf"
says 0 'amber is in' "$countersign" backup amber --standby spare.enrol --accept-enrolments -o standby
takeover=("$countersign" restore standby/* --card spare.card --pin-file spare.pin --no-refresh)
says 1 'is running here' "${takeover[@]}"
lose amber
rm outside.passphrase

"${takeover[@]}" >killed 2>&1 &
restoring=$!
staged=$COUNTERSIGN_HOME/rings/.local.restoring/amber.new
until [ -e "$staged" ] || [ -e "$nodes/amber" ] || ! kill -0 $restoring; do sleep 0.02; done
kill -9 $restoring || fail "$(cat killed)"
wait $restoring 2>/dev/null || true
[ ! -e "$nodes/amber" ] || [ -f "$nodes/amber/restored" ] || fail "the killed restore left part of a device"
say "killed during the restore, amber is $([ -e "$nodes/amber" ] && echo complete || echo absent)"
says 0 'restored amber' "${takeover[@]}"
[ ! -e "$staged" ] || fail "the remains of the killed restore are still there"
say "the standby took over, without the file that held the passphrase"

says 0 'cobalt is in' "$countersign" backup --all --custodians north.enrol,south.enrol --accept-enrolments -o usb --format json
fingerprint=$(grep -o '[0-9a-f]\{64\}$' said)
mv usb/cobalt-*.backup cobalt.backup
says 0 . "$countersign" admin revoke cobalt --yes
says 3 'cobalt is revoked' "$countersign" restore cobalt.backup
rm usb/coordinator-*
says 0 'coordinator is in' "$countersign" backup seal coordinator -o usb
signs before
says 0 . "$countersign" down
rm -r "$COUNTERSIGN_HOME"

says 1 'add --fingerprint' "$countersign" restore usb/*
says 3 'cobalt is revoked' "$countersign" restore cobalt.backup usb/* --fingerprint "$fingerprint"
says 4 'its words' "$countersign" restore usb/* --fingerprint "$fingerprint"
words=$(sed -n 's/.*its words: //p' said)
release=("$countersign" backup release restore.request --home elsewhere)
says 3 'other words' "${release[@]}" --card north.card --pin-file north.pin --words "babab $words"
says 3 'not a custodian' "${release[@]}" --card spare.card --pin-file spare.pin --words "$words"
says 0 north.piece "${release[@]}" --card north.card --pin-file north.pin --words "$words"
says 0 south.piece "${release[@]}" --card pkcs11:token=south --pin-file south.pin --words "$words"
says 4 'restore confirm' "$countersign" restore usb/* --fingerprint "$fingerprint" --piece north.piece --piece south.piece
says 0 . "$countersign" up --wait 300
echo after >after
"$countersign" sign after --wait 5 >said 2>&1 && fail "restored devices signed before a record listed them"
says 0 'is active: restored' "$countersign" restore confirm --no-refresh
signs after
say "every node and the requester were restored on an empty machine, and signed only after the record"
