#!/usr/bin/env bash
# Issue 4, item 1: the shipped files for keys of several owners, through plan, rehearse, run and verify. FULL=1: all three files, all steps, and a
# ring that signs with the leased key.
. "$(dirname "$0")/lib.sh"
RANDOM=$seed
examples="$root/deploy/docs/examples"
. "$root/deploy/acceptance/library/jit.sh"
export JAVA_TOOL_OPTIONS="-Djava.io.tmpdir=$work/tmp ${late_jit[*]}"
mkdir "$work/tmp"

# smaller NAME: the shipped file with smaller keys and ports of its own.
smaller() {
  sed -e 's/bits = 3072/bits = 2048/' -e "s/127\.0\.0\.1:20[456]/127.0.0.1:$((210 + RANDOM % 100))/" "$examples/$1.conf" >"$work/$1.conf"
}
rehearse() {
  expect 0 "$countersign" ring ceremony rehearse "$work/$1.conf" >"$work/$1.said" 2>"$work/err"
  say "$1: $(tail -1 "$work/$1.said")"
  [ -z "$(ls -A "$work/tmp" | grep -v hsperfdata)" ] || fail "a rehearsal leaves $(ls -A "$work/tmp")"
}
makes() {
  expect 0 "$countersign" ring ceremony run "$work/$1.conf" --accept-roster 2>"$work/err"
  expect 0 "$countersign" ring ceremony verify "$COUNTERSIGN_HOME/ceremonies/$2"-*/transcript | sed 's/^/   | /'
}
for example in ring interlocking leased; do
  expect 0 "$countersign" ring ceremony plan "$examples/$example.conf" >/dev/null
  smaller "$example"
done

# 1. Every set of devices signs; every card approves what is its owner's and nothing else; nothing is left.
rehearse leased
[ "$(grep -c '^signed    notary, parallel: ' "$work/leased.said")" -eq 4 ] || fail "not all 4 sets of 3 of 4 devices signed: $(cat "$work/leased.said")"
grep -q '^refused   ada at amber: notary$' "$work/leased.said" || fail "a host may use the notary's key"
grep -q '^refused   nina at amber: swa$' "$work/leased.said" || fail "a guest may administer"

# 2. Two owners make a ring; each one's own device deals his key.
makes interlocking strait | tee "$work/proven"
grep -q 'fern dealt ferry (4-of-5' "$work/proven" || fail "who dealt the ferry's key"
[ "${FULL:-}" = 1 ] || exit 0

rehearse ring
rehearse interlocking
makes ring harbour
makes leased arcade
export COUNTERSIGN_RING=arcade
expect 0 "$countersign" up --one-process --wait 300 2>>"$work/err"
echo "a deed" >"$work/deed"
expect 0 "$countersign" sign "$work/deed" --key notary 2>>"$work/err"
"$countersign" key public notary >"$work/notary.pem"
openssl dgst -sha256 -verify "$work/notary.pem" -signature "$work/deed.sig" "$work/deed" >/dev/null || fail "the signature"
say "the notary's people sign with a key that lies on other people's devices"
