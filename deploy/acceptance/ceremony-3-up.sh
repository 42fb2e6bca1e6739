#!/usr/bin/env bash
# Issue 4: the ring of 'countersign up' comes into being by the same ceremony, is there as a whole or not at all, and its transcript stays.
. "$(dirname "$0")/lib.sh"
RANDOM=$seed
say "seed $seed"
rings="$COUNTERSIGN_HOME/rings"
shape=(--bits 2048 --devices 3 --threshold 2 --heartbeat-sources 1)
undo() { [ "${status:-0}" -eq 0 ] || tail -n 25 "$work/up.log" >&3; }

begin() {
  : >"$work/up.log"
  "$countersign" up --verbose "${shape[@]}" 2>"$work/up.log" &
  victim=$!
}
said() { grep -q "$wanted" "$work/up.log"; }
gone() { [ -z "$(leftovers)" ]; }
keys() { find "$rings" -name '*.pem' -o -name '*.p12' -o -name '*.pin' -o -name secrets; }

# 1. Killed on the way: nothing looks like a ring. A signal leaves no key, kill -9 some, which go the next time.
stages=('keys of agents' 'agreed of' 'waiting for dealt' 'waiting for holds' 'waiting for installed')
for signal in TERM KILL; do
  wanted=${stages[RANDOM % ${#stages[@]}]}
  begin
  until_true 200 said
  kill -"$signal" "$victim"
  wait "$victim" 2>/dev/null || true
  until_true 40 gone
  [ ! -e "$rings/local" ] || fail "half a ring is left after SIG$signal at '$wanted'"
  [ "$signal" = KILL ] || [ -z "$(keys)" ] || fail "SIG$signal at '$wanted' leaves $(keys | head -3)"
  expect 1 "$countersign" status 2>/dev/null
  say "SIG$signal at '$wanted': no ring, $(keys | wc -l) private files left"
done

# 2. The next time it is made, and it signs.
expect 0 "$countersign" up --verbose "${shape[@]}" --wait 300 2>"$work/up.log"
left=$(find "$rings" -maxdepth 1 -name '.local.making-*')
[ -z "$left" ] || fail "up leaves $left"
echo "a contract" >"$work/contract"
expect 0 "$countersign" sign "$work/contract" 2>>"$work/up.log"
"$countersign" key public main >"$work/main.pem"
openssl dgst -sha256 -verify "$work/main.pem" -signature "$work/contract.sig" "$work/contract" >/dev/null || fail "the signature"
expect 0 "$countersign" down
say "the next 'up' makes the ring, and it signs"

# 3. How it came into being anybody can check.
kept=$(echo "$COUNTERSIGN_HOME"/ceremonies/local-*)
expect 0 "$countersign" ceremony verify "$kept/transcript" | sed 's/^/   | /'
cmp "$kept/ring.jws" "$rings/local/ring.jws" || fail "the transcript is of another ring"
openssl verify -CAfile "$kept/certificates/swa.pem" "$kept"/certificates/*.pem >/dev/null || fail "certificates"
say "its transcript proves it, and openssl accepts $(ls "$kept/certificates" | wc -l) certificates"
