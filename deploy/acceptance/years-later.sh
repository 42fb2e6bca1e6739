#!/usr/bin/env bash
# A ring that was switched off for three years starts, renews its cards and certificates with one command, and signs.
# With $RELEASED set, the released build makes the ring.
# shellcheck source=deploy/acceptance/lib.sh
. "$(dirname "$0")/lib.sh"

ring="$COUNTERSIGN_HOME/rings/local"
maker=${RELEASED:-$root}/deploy/bin/countersign
library=$(find /usr/lib -name libfaketimeMT.so.1 -print -quit)
[ -n "$library" ] || fail "libfaketime is missing (Debian: apt-get install libfaketime)"
years_ago() {
  LD_PRELOAD=$library FAKETIME=-1095d FAKETIME_DONT_FAKE_MONOTONIC=1 FAKETIME_FORCE_MONOTONIC_FIX=0 NO_FAKE_STAT=1 "$@"
}
# run STATUS ARGUMENTS...: the command's output is kept for `said`.
run() {
  local wanted=$1 got=0
  shift
  "$countersign" "$@" >"$work/said" 2>&1 || got=$?
  [ "$got" -eq "$wanted" ] || fail "exit $got, want $wanted: $*: $(tail -20 "$work/said")"
}
said() { grep -q -- "$1" "$work/said" || fail "'$1' is missing from: $(tail -20 "$work/said")"; }

"$maker" --version >/dev/null
expect 0 years_ago "$maker" up --bits 2048 --devices 3 --threshold 2 2>"$work/said"
expect 0 years_ago "$maker" down 2>"$work/said"

run 0 up
echo "three years later" >"$work/file"
run 3 sign "$work/file" --wait 60
said 'cards have expired.*countersign admin renew --all'
run 0 status
said 'warning: the cards of .* expired on .*countersign admin renew --all'
run 1 doctor
said 'the TLS certificates of .* expired on .*countersign admin renew --all'
run 3 admin revoke cleo
say "after three years the ring starts, signs nothing, and names the next step"

# Cobalt stands for a node on another machine that is down: its keys cannot be read, and it misses the record.
run 0 node kill cobalt
mv "$nodes/cobalt/keys" "$work/keys"
run 0 admin renew --all --wait 120
said 'record 1 of ring local'
mv "$work/keys" "$nodes/cobalt/keys"
run 0 node start cobalt
until_true 120 test -f "$nodes/cobalt/records/000001.jws"
run 0 node kill amber
run 0 sign "$work/file" --wait 120
! grep -q warning "$work/said" || fail "still warned: $(cat "$work/said")"
"$countersign" key public main >"$work/main.pem"
openssl dgst -sha256 -verify "$work/main.pem" -signature "$work/file.sig" "$work/file" >/dev/null || fail "the signature"
say "one command renews it, and a device that was away catches up and signs"

openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=coordinator -days 30 \
  -keyout "$work/wrong.key" -out "$work/wrong.pem" 2>/dev/null
run 3 admin renew coordinator --certificate "$work/wrong.pem" --stolen
said 'no proof that it holds the key'
run 0 admin renew coordinator --stolen --wait 120
say "the lone coordinator's key is replaced only by one that it provably holds"

run 0 down
request=$(cat "$nodes"/coordinator/log/*.jsonl | grep '"signature-released"' | sed -n '1s/.*"request":"\([0-9a-f]*\)".*/\1/p')
run 0 audit evidence "$request" "$nodes/coordinator/journal/events.journal" --output "$work/record.evidence"
record=$(cat "$ring/client/records/000001.jws")
printf '%s' "${record%.*}" >"$work/record"
printf '%s==' "${record##*.}" | tr _- /+ | base64 -d >"$work/record.sig"
run 0 verify "$work/record" "$work/record.sig" --evidence "$work/record.evidence"
said "as 'renewal-1-of-local'"
say "the renewal's evidence verifies offline"
