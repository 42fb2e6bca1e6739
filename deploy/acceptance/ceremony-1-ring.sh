#!/usr/bin/env bash
# Issue 4, items 1 to 3 and 5 for one ring: from a reviewed file to a ring that signs, with processes killed on the way.
. "$(dirname "$0")/lib.sh"
RANDOM=$seed
say "seed $seed"

# The shipped example with a smaller key, and ports of its own.
example="$root/deploy/docs/examples/machines.conf"
ring="$work/ring.conf"
sed -e 's/bits = 3072/bits = 2048/' -e "s/127\.0\.0\.1:204/127.0.0.1:$((210 + RANDOM % 100))/" "$example" >"$ring"
rings="$COUNTERSIGN_HOME/rings"
# What a failed ceremony said.
undo() { [ "${status:-0}" -eq 0 ] || tail -n 25 "$work/run.log" >&3; }

# 1. The plan: a script for the room, and everything that is wrong at once.
expect 0 "$countersign" ceremony plan "$example" >"$work/script"
grep -q '^ 8\. ' "$work/script" || fail "no numbered script: $(cat "$work/script")"
sed -e 's/lead = amber/lead = granite/' -e 's/quorum = 2/quorum = 1/' "$ring" >"$work/wrong.conf"
expect 1 "$countersign" ceremony plan "$work/wrong.conf" 2>"$work/err"
{ grep -q granite "$work/err" && grep -q 'one person alone' "$work/err"; } || fail "not all is named: $(cat "$work/err")"
say "plan: a script of $(grep -c '^ *[0-9]*\. ' "$work/script") steps; a wrong file is refused with all that is wrong"

# until_lines N: waits until the transcript has so many lines, or the ceremony is over.
transcript="$rings/.harbour.ceremony/transcript"
lines() { [ ! -d "$rings/.harbour.ceremony" ] || [ "$(wc -l <"$transcript")" -ge "$wanted" ]; }
until_lines() {
  wanted=$1
  until_true 60 test -d "$rings/.harbour.ceremony"
  until_true 200 lines
}
gone() { [ -z "$(leftovers)" ]; }
run() { "$countersign" ceremony run "$ring" --accept-roster 2>>"$work/run.log" & }

# 2. The table dies, then a person ends the ceremony: no private key is left.
run
victim=$!
until_lines 4
kill -9 "$victim"
wait "$victim" 2>/dev/null || true
until_true 20 gone
expect 0 "$countersign" ceremony abort --ring harbour --reason "rain" 2>>"$work/run.log"
left=$(find "$rings" -name '*.pem' -o -name '*.p12' -o -name '*.pin' -o -name secrets)
[ -z "$left" ] || fail "abort leaves $left"
expect 5 "$countersign" ceremony verify "$COUNTERSIGN_HOME"/ceremonies/*/transcript >"$work/aborted"
grep -q rain "$work/aborted" || fail "the transcript does not say why: $(cat "$work/aborted")"
rm -r "$COUNTERSIGN_HOME/ceremonies"
say "abort after the table's death leaves no private key, and a transcript that says why"

# 3. The devices' process dies, later the table; the same command goes on.
first=$((3 + RANDOM % 30))
run
victim=$!
until_lines "$first"
devices=$(pgrep -f -- "$rings/.harbour.ceremony/plan .*--seat amber," || true)
# shellcheck disable=SC2086
[ -z "$devices" ] || kill -9 $devices
until_lines $((first + 1 + RANDOM % 10))
kill -9 "$victim" 2>/dev/null || true
wait "$victim" 2>/dev/null || true
say "killed at line $first: the devices; a little later: the table"
if [ ! -f "$rings/harbour/ring.jws" ] || [ -e "$rings/.harbour.ceremony" ]; then
  expect 0 "$countersign" ceremony resume --ring harbour --accept-roster 2>>"$work/run.log"
fi
[ ! -e "$rings/.harbour.ceremony" ] || fail "the ceremony's folder is left"
expect 1 "$countersign" ceremony run "$ring" --accept-roster 2>"$work/err"
grep -q 'exists' "$work/err" || fail "a ring that exists: $(cat "$work/err")"

# 4. Anybody can check what happened, with nothing but the file.
kept=$(echo "$COUNTERSIGN_HOME"/ceremonies/harbour-*)
expect 0 "$countersign" ceremony verify "$kept/transcript" --certificates "$work/certificates" | sed 's/^/   | /'
openssl verify -CAfile "$kept/certificates/swa.pem" "$kept"/certificates/*.pem >/dev/null || fail "certificates"
for old in "$work"/certificates/temporary/*.pem; do
  ! openssl verify -CAfile "$kept/certificates/swa.pem" "$old" >/dev/null 2>&1 || fail "$old is valid after the ceremony"
done
say "openssl accepts $(ls "$kept/certificates" | wc -l) certificates, and none of the temporary administrator's"
size=$(wc -c <"$kept/transcript")
at=$((RANDOM * 32768 + RANDOM))
at=$((at % size))
cp "$kept/transcript" "$work/changed"
byte=$(od -An -tu1 -j$at -N1 "$work/changed" | tr -d ' ')
printf "\\$(printf %03o $((byte ^ 1)))" | dd of="$work/changed" bs=1 seek=$at conv=notrunc 2>/dev/null
expect 6 "$countersign" ceremony verify "$work/changed" >/dev/null 2>"$work/err"
say "one bit changed at $at of $size: $(cut -c1-150 "$work/err" | head -1)"

# 5. The ring signs.
export COUNTERSIGN_RING=harbour
expect 0 "$countersign" up --wait 300
echo "a contract" >"$work/contract"
expect 0 "$countersign" sign "$work/contract"
"$countersign" key public main >"$work/main.pem"
openssl dgst -sha256 -verify "$work/main.pem" -signature "$work/contract.sig" "$work/contract" >/dev/null || fail "the signature"
expect 0 "$countersign" down
say "the ring that the ceremony made signs, and openssl verifies it"
