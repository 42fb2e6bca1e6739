#!/usr/bin/env bash
# A ring that lost all its devices is restored from backups, and signs under the same public key. Damaged, foreign and stale backups
# and too few custodians are refused.
# shellcheck source=deploy/acceptance/backup/common.sh
. "$(dirname "$0")/backup/common.sh"

for person in north south west; do new_card $person; done
says 0 . "$countersign" up --bits 2048 --devices 2 --threshold 2 --heartbeat-sources 1 --wait 300
"$countersign" key public main >main.pem
says 0 'basalt is in' "$countersign" backup amber basalt --custodians north.enrol,south.enrol,west.enrol --need 2 --accept-enrolments -o usb
amber=$(echo usb/amber-*.backup)
grep -qaFf "$nodes/amber/keys/shares.passphrase" "$amber" && fail "the passphrase is readable in the backup"
says 0 'key main: the share matches' "$countersign" backup verify usb/* --card south.card --pin-file south.pin --card west.card --pin-file west.pin
signs before
say "running devices were backed up, and two of three cards prove the backups"

{ head -c -200 "$amber" && printf 'eight...' && tail -c 192 "$amber"; } >altered.backup
says 6 'not as amber signed it' "$countersign" restore altered.backup
says 3 'another ring' "$countersign" restore "$amber" --home elsewhere --fingerprint "$(printf '%064d' 0)"
for device in amber basalt; do lose $device; done
says 3 'needs 2 of its custodians' "$countersign" restore usb/* --card north.card --pin-file north.pin
[ ! -e "$nodes/amber" ] || fail "a refused restore left a directory"
say "a damaged backup, another ring's, and one card alone are refused"

says 0 'restored amber, basalt' "$countersign" restore usb/* --card north.card --pin-file north.pin --card west.card --pin-file west.pin
signs after
grep -q '"node-rollback-accepted".*restored from backup' "$nodes"/amber/log/log-*.jsonl || fail "the lost entries are not in the log"
say "all devices were lost and restored, and the ring signs under the same public key"

until_true 120 all_stale
says 0 "amber .*stale.*countersign backup amber" "$countersign" status
says 3 'is stale' "$countersign" backup verify "$amber"
say "the restore refreshed the shares, which made the backups stale"
