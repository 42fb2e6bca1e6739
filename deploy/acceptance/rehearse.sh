#!/usr/bin/env bash
# A rehearsal proves a healthy ring and names a killed device, a damaged share and a person who has not answered; status shows the
# margin; devices start with their passphrase in a credential directory and in SoftHSM2, and take part in a refresh.
# shellcheck source=deploy/acceptance/lib.sh
. "$(dirname "$0")/lib.sh"
cd "$work"
umask 077

export SOFTHSM2_CONF=$work/softhsm.conf
mkdir tokens credentials
echo "directories.tokendir = $work/tokens" >"$SOFTHSM2_CONF"
echo 'the PIN of basalt' >basalt.pin
softhsm2-util --init-token --free --label basalt --so-pin 12345678 --pin "$(cat basalt.pin)" >/dev/null

# tells STATUS PATTERN ARGUMENT...: true if the command exits so, and its output has the pattern.
tells() {
  local got=0
  "$countersign" "${@:3}" >said 2>&1 </dev/null || got=$?
  [ "$got" -eq "$1" ] && grep -q -- "$2" said
}
says() { tells "$@" || fail "want exit $1 and '$2': ${*:3}: $(cat said)"; }
soon() {
  local end=$((SECONDS + 60))
  until tells "$@"; do [ "$SECONDS" -lt "$end" ] || fail "not in time: $*: $(cat said)"; done
}
said_too() { grep -q -- "$1" said || fail "no '$1' in: $(cat said)"; }

# The nodes inherit the directory, as they would from systemd.
CREDENTIALS_DIRECTORY=$work/credentials says 0 '' up --bits 2048 --devices 3 --threshold 2 --heartbeat-sources 0 --wait 300
soon 0 'epoch 0, margin 1: key main can lose 1 device' status
started=$SECONDS
says 0 '^[0-9]* proved$' rehearse
said_too 'proved  device  cobalt  *swa/'
said_too 'proved  machine'
say "a healthy ring: $(tail -1 said) in $((SECONDS - started)) s"
says 0 'lies beside the shares' doctor
says 1 'no key' rehearse --key other

share=$(find "$nodes/cobalt/shares" -name 'main-add-*.share' | sort | tail -1)
cp "$share" share.good
head -c -8 share.good >"$share"
printf 'damaged!' >>"$share"
says 2 '"failed"' rehearse --key main --format json
[ "$(jq -r '.findings[] | select(.state != "proved") | .name + " " + .share' said)" = 'cobalt main/add' ] || fail "$(cat said)"
say "a share that is damaged on disk is named while its device runs: $(jq -r '.findings[] | select(.state != "proved") | .text' said)"
cp share.good "$share"

says 1 'is running' node move-passphrase amber --to-credential credentials/amber.shares
says 0 '' node kill amber
soon 0 'margin 0: one more loss and key main cannot sign' status
says 2 'failed  device  amber' rehearse --key main
said_too 'proved  device  cobalt'
says 2 'one more loss and key main cannot sign' doctor
say "a killed device is named, and the margin is 0"

says 0 'LoadCredential=amber.shares:' node move-passphrase amber --to-credential credentials/amber.shares
says 0 '' node kill basalt
token='pkcs11:token=basalt;object=shares?module-path=/usr/lib/softhsm/libsofthsm2.so'
echo 'another PIN' >wrong.pin
says 1 'wrong PIN' node move-passphrase basalt --to-token "$token" --pin-file wrong.pin
says 0 'is destroyed' node move-passphrase basalt --to-token "$token" --pin-file basalt.pin
for device in amber basalt; do
  [ ! -e "$nodes/$device/keys/shares.passphrase" ] || fail "$device still has its passphrase file"
  says 0 '' node start "$device"
done
soon 0 'margin 1: key main' status
says 0 'only the device.s unit has the credential' doctor
[ "$(grep -c 'lies beside' said)" -eq 1 ] || fail "only cobalt's passphrase is beside its shares: $(cat said)"
says 0 'signed receipts' admin refresh main --wait 120
soon 0 'epoch [1-9][0-9]*, margin 1: key main' status
says 0 '^[0-9]* proved$' rehearse
say "devices start, refresh and prove their shares with a credential and with a token"
says 0 '' down

for person in ada bo; do
  echo "the PIN of $person" >"$person.pin"
  says 0 '' card new "$person" --card "$person.card" --pin-file "$person.pin" --output "$person.enrol"
done
export COUNTERSIGN_HOME=$work/people
says 0 '' up --bits 2048 --devices 2 --threshold 2 --heartbeat-sources 0 --people ada.enrol,bo.enrol --wait 300
says 0 '' connection --output team.connection
as() { says 0 "$2" "$3" --home "$work/$1" --card "$1.card" --pin-file "$1.pin" --connection team.connection; }
soon 4 'pending person  ada' rehearse
as ada 'a rehearsal waits for your card' inbox
as ada 'has answered' rehearse
says 4 'proved  person  ada .*agreement key' rehearse
said_too 'pending person  bo'
as bo 'has answered' rehearse
says 0 'proved  person  bo' rehearse
said_too 'locked  device  amber  *swa/'
as bo 'no rehearsal is waiting' rehearse
says 4 'pending person  ada' rehearse --key main
say "people answer with their cards, a locked share is reported as locked, and the next rehearsal asks them again"
