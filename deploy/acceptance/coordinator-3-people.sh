#!/usr/bin/env bash
# Issue 5, item 3: people at terminals of their own read a document, approve it, refuse it, take an approval back; a restart of the
# coordinator between two approvals loses nothing; then it is signed.
. "$(dirname "$0")/lib.sh"

ring="$COUNTERSIGN_HOME/rings/local"
# at NAME COMMAND...: what that person types at his own terminal, which has the ring's record, a requester's keys and his card.
at() {
  local who=$1
  shift
  COUNTERSIGN_HOME="$work/$who" COUNTERSIGN_CARD="$work/$who/$who.p12" COUNTERSIGN_PIN_FILE="$work/$who/$who.pin" "$countersign" "$@"
}
terminal() {
  mkdir -p "$work/$1/rings/local"
  cp -a "$ring/ring.jws" "$ring/client" "$work/$1/rings/local/"
  mv "$nodes/agents-$2/keys/$1."* "$work/$1/"
}

expect 0 "$countersign" ring create --devices 3 --threshold 2 --bits 2048 --heartbeat-sources 0 >/dev/null 2>&1
for person in ada alan anna; do terminal $person amber; done
# Everybody at amber and cobalt decides himself; at cobalt nobody will. Machines answer at basalt.
for node in agents-amber agents-cobalt; do
  sed -i -E 's/\{ agent = ("[a-z]+"), card = .*\}/{ agent = \1, policy = ask }/' "$nodes/$node/node.conf"
done
expect 0 "$countersign" up >/dev/null 2>"$work/talk"

head -c 3000 /dev/urandom >"$work/charter.pdf"
id=$(expect 4 "$countersign" sign "$work/charter.pdf" --wait 2 2>"$work/talk") || fail "$(cat "$work/talk")"
"$countersign" status >"$work/status"
grep -q 'waits for ada, alan, anna' "$work/status" || fail "$(cat "$work/status")"
say "accepted, exit 4: $(grep -o 'waits for.*' "$work/status" | head -1)"

for person in ada alan; do
  at $person inbox >"$work/$person.list"
  grep -q "^$id  open  .*charter.pdf, 3000 bytes" "$work/$person.list" || fail "$(cat "$work/$person.list")"
  expect 0 at $person inbox "$id" --output "$work/$person/read.pdf" >"$work/$person.sheet" 2>/dev/null
  cmp "$work/$person/read.pdf" "$work/charter.pdf" || fail "$person read another document"
done
cmp "$work/ada.sheet" "$work/alan.sheet" || fail "they are shown different things"
say "ada and alan read it; $(grep 'in words' "$work/ada.sheet" | cut -c1-60)..."

expect 0 at ada approve "$id" --non-interactive >/dev/null 2>"$work/talk"
expect 0 at anna refuse "$id" --reason 'I know the bearer' >/dev/null 2>"$work/talk"
grep -q 'waits for alan$' "$work/talk" || fail "$(cat "$work/talk")"
expect 0 at ada withdraw "$id" >/dev/null 2>"$work/talk"
grep -q 'waits for ada, alan$' "$work/talk" || fail "$(cat "$work/talk")"
say "ada approved and took it back, anna refused for good: it waits for ada, alan"

expect 3 at anna approve "$id" >/dev/null 2>"$work/talk"
grep -q 'approval:refused' "$work/talk" || fail "$(cat "$work/talk")"
expect 2 at ada approve "${id//[0-7]/8}" >/dev/null 2>"$work/talk"
grep -q 'no request' "$work/talk" || fail "$(cat "$work/talk")"
printf '00000000\n' >"$work/wrong.pin"
chmod 600 "$work/wrong.pin"
expect 1 at ada approve "$id" --pin-file "$work/wrong.pin" >/dev/null 2>"$work/talk"
expect 3 at ada approve "$id" --card "$work/alan/alan.p12" --agent nobody >/dev/null 2>"$work/talk"
say "refused with a sentence each: who refused, an unknown request, a wrong PIN, an unknown agent"

expect 0 at ada approve "$id" >/dev/null 2>"$work/talk"
"$countersign" watch "$id" --wait 100 >"$work/watched" 2>/dev/null &
watching=$!
expect 0 "$countersign" node kill coordinator >/dev/null
expect 0 "$countersign" node start coordinator >/dev/null
answers() { at alan inbox "$id"; }
until_true 60 answers
at ada inbox "$id" | grep -q '^you       approved' || fail "the restart lost ada's approval"
expect 0 at alan approve "$id" --format json >"$work/alan.json" 2>/dev/null
grep -q '"decision" : "approved"' "$work/alan.json" || fail "$(cat "$work/alan.json")"
wait "$watching" || fail "watch ended with $?: $(cat "$work/watched")"
[ "$(cat "$work/watched")" = "$id signed" ] || fail "$(cat "$work/watched")"
say "the coordinator was killed between the approvals of ada and alan; the request is signed, watch saw it"

expect 0 "$countersign" sign "$work/charter.pdf" 2>"$work/talk"
"$countersign" key public main >"$work/main.pem"
openssl dgst -sha256 -verify "$work/main.pem" -signature "$work/charter.pdf.sig" "$work/charter.pdf" >/dev/null || fail "openssl"
expect 3 at alan withdraw "$id" >/dev/null 2>"$work/talk"
grep -q 'request:ended' "$work/talk" || fail "$(cat "$work/talk")"
say "openssl verifies the signature; an approval cannot be taken back any more: exit 3"
