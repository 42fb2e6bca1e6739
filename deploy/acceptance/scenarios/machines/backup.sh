# shellcheck shell=bash disable=SC2154
# A ring with fewer than t devices left is restored from backups, and signs under the same public key.
# Damaged, foreign and stale backups and too few custodians are refused.
people=$work/people
new_cards north south west
cheapen north west
cp "$nodes/basalt/keys/shares.passphrase" passphrase
CREDENTIALS_DIRECTORY=$work/credentials says 0 'basalt is in' \
  cs backup amber basalt --custodians "$people/north.enrol,$people/south.enrol,$people/west.enrol" --need 2 --accept-enrolments -o usb
basalt=$(echo usb/basalt-*.backup)
! grep -qaFf passphrase "$basalt" || fail "the passphrase is readable in the backup"
with_cards south west
says 0 'key main: the share matches' cs backup verify usb/* "${cards[@]}"

{ head -c -200 "$basalt" && printf 'eight...' && tail -c 192 "$basalt"; } >altered.backup
says 6 'not as basalt signed it' cs backup restore altered.backup
says 3 'another ring' cs backup restore "$basalt" --home elsewhere --fingerprint "$(printf '%064d' 0)"
# The coordinator must know of entries that the backup lacks.
backed_up=$(entries amber | wc -l)
is_ahead() { signs && [ "$(witnessed amber)" -gt "$backed_up" ]; }
eventually is_ahead
lose amber
lose basalt
# The backup of amber has the passphrase that lay outside its directory.
rm "$work/credentials/amber.shares"
soon '[12]' 'device basalt: does not answer.*main.* cannot sign' cs doctor
has said 'backup restore FILE.*custodians of the backup of amber'
with_cards north
says 3 'needs 2 of its custodians' cs backup restore usb/* "${cards[@]}"
absent "$nodes/amber"

with_cards north west
says 3 "amber kept its shares' passphrase elsewhere" cs backup restore usb/* "${cards[@]}" --yes
absent "$nodes/amber"
says 0 'restored amber, basalt' cs backup restore usb/* "${cards[@]}" --without token --wait "$limit" --yes
has said 'key main is in epoch'
signs
says 0 '"node-rollback-accepted".*restored from backup' entries amber

# The restore has refreshed the shares.
must json 'all(.state == "stale")' cs backup list

says 3 'is stale' cs backup verify "$basalt"
finds backup-due backups
has said 'NEEDS A STEP: backups: backup of amber, basalt: stale'

cs member token certificates >coordinators.pem
says 0 '^countersign_finding{cause="backup-due",state="needs-step",subject="backups"} 1' \
  metrics --cacert coordinators.pem --cert-type P12 --cert "$nodes/../client/keys/tls.p12" --pass "$(cat "$nodes/../client/keys/tls.passphrase")"
cure backup-due -o renewed
eventually cs doctor
# A timer may repeat that command: it needs a record only for a copy that is stale.
says 0 'nothing needed changing' cs backup amber -o renewed
has said 'amber is in'

# The requester gives lost receipts back to the coordinator. Without any, a copy is unconfirmed.
receipts=$nodes/coordinator/journal/ca/receipts
rm -r "$receipts"
says 0 '^backups *current' cs status
rm -r "$receipts" "$nodes/../backup-receipts"
says 0 '^backups *unconfirmed' cs status
must cs backup verify renewed/amber-*
cure backup-unconfirmed -o renewed
# The record comes after its command's process has ended.
says '[45]' request "$countersign" backup coordinator --custodians north,south -o late --wait 0
finds change-unfinished "change 'backup coordinator'"
cure change-unfinished
must cs backup verify late/coordinator-*

# A custodian who is a person of the ring gets a new card.
must cs member add "$people/west.enrol" --device amber --no-key --accept-enrolments
rm "$people/west.card"
new_card west
must cs member replace-card "$people/west.enrol" --accept-enrolments
finds backup-due backups
has said 'former card of west'
cure backup-due -o renewed
# That custodian leaves.
must cs member revoke west
finds backup-due backups
has said 'countersign backup amber basalt --custodians north,south --need 2'
cure backup-due -o renewed
