#!/usr/bin/env bash
# Cards in a file and on a SoftHSM2 token, through the command line. It starts no ring.
# shellcheck source=deploy/acceptance/lib.sh
source "$(dirname "$0")/lib.sh"
cd "$work"
umask 077
echo 'first long secret' >old.pin
echo 'zweites Paßwort' >new.pin
card() { "$countersign" card "$@"; }
# refused PATTERN ARGUMENTS...: the command exits 1 and says so.
refused() {
  local pattern=$1
  shift
  expect 1 card "$@" 2>error
  grep -q "$pattern" error || fail "card $*: $(cat error)"
}
# life NAME CARD: creation, no overwriting, the same words everywhere, and a PIN change.
life() {
  expect 0 card new "$1" --card "$2" --pin-file old.pin --format json >made.json
  refused already new "$1" --card "$2" --pin-file old.pin --force
  card show --card "$2" --format json | cmp - made.json || fail "show without a PIN"
  expect 0 card pin --card "$2" --pin-file old.pin --new-pin-file new.pin
  refused 'wrong PIN' enrol --card "$2" --pin-file old.pin --force
  expect 0 card enrol --card "$2" --pin-file new.pin --force
  card show "$1.enrol" --format json | cmp - made.json || fail "the second request differs"
}

life ada ada.card
refused 'never overwritten' enrol --card ada.card --pin-file new.pin --output ada.card --force

export COUNTERSIGN_PKCS11_MODULE=/usr/lib/softhsm/libsofthsm2.so SOFTHSM2_CONF="$work/softhsm.conf"
if [ ! -f "$COUNTERSIGN_PKCS11_MODULE" ]; then
  [ -z "${CI:-}" ] || fail "install softhsm2"
  say "skipped the token: softhsm2 is not installed"
  exit 0
fi
mkdir tokens
echo "directories.tokendir = $work/tokens" >"$SOFTHSM2_CONF"
for label in 'my token' other; do
  softhsm2-util --init-token --free --label "$label" --so-pin 12345678 --pin "$(cat old.pin)" >/dev/null
done
life alan 'pkcs11:token=my%20token'
refused 'several tokens' show --card pkcs11:
if command -v pkcs11-tool >/dev/null; then
  pkcs11-tool --module "$COUNTERSIGN_PKCS11_MODULE" --token-label 'my token' --pin "$(cat new.pin)" -O --type privkey >keys
  [ "$(grep -c 'always sensitive, never extractable, local' keys)" -eq 2 ] || fail "$(cat keys)"
fi
say "a file card and a token were created, enrolled and given a new PIN"
