#!/usr/bin/env bash
# Makes the 3-of-5 ring of docs/setup/laptops.md, and holds its meetings, each at new addresses: the one that the page shows
# after 13 months, one without the first holder after six years, and a full one that replaces a holder. Then it verifies all evidence and logs.
# Needs root, libfaketime and gpg. VERBOSE=1 shows all output.
# shellcheck source=deploy/acceptance/library/laptops.sh
. "$(dirname "$0")/../library/laptops.sh"
shopt -s extglob
ring=.countersign/rings/master first=$'meeting start\n' later='meeting start ADDRESS'
page_variant() { sed "s/--x509-root$/& --bits 2048/; s/--quick-generate-key/--batch --passphrase '' &/"; }
page_read "$root/deploy/docs/setup/laptops.md"

# on_day DATE NETWORK LAPTOP...: brings these laptops together. The first will start the meeting.
on_day() {
  gather "$@"
  present=("${@:3}") values[ADDRESS]=$2.1
  shown=("${shown[@]//YYYY-MM-DD): +([0-9-])/YYYY-MM-DD): $1}")
  say "== $1: ${present[*]}"
}
start_command() { if [ "$1" = "${present[0]}" ]; then start=$first; else start=$later; fi; }
attend() {
  local laptop
  for laptop; do start_command "$laptop" && begin "$start" "$laptop"; done
}
# meeting_says LAPTOP PATTERN
meeting_says() { start_command "$1" && await "$start" "$1" "$2" >/dev/null; }
await_open() {
  local laptop
  for laptop; do meeting_says "$laptop" 'The meeting is open'; done
}
# end_meeting LAPTOP ends|finish: the second also compares each command's output with the guide.
end_meeting() {
  local laptop
  begin 'meeting end' "$1"
  "$2" 'meeting end' "$1" 0
  for laptop in "${present[@]}"; do start_command "$laptop" && "$2" "$start" "$laptop" 0; done
  [ -z "$(pgrep -f 'node run' || true)" ] || fail "nodes still run after the meeting"
}
# approve TEXT LAPTOP: once that command has asked, the first three who are present approve.
approve() {
  local holder
  await "$1" "$2" 'request [0-9a-f]{64}' >/dev/null
  for holder in "${present[@]:0:3}"; do begin 'approve --card' "$holder"; done
  for holder in "${present[@]:0:3}"; do finish 'approve --card' "$holder"; done
}
# ask TEXT LAPTOP: runs a command that needs one round of approvals.
ask() {
  begin "$1" "$2"
  approve "$1" "$2"
  finish "$1" "$2"
}
# change_cards TEXT LAPTOP: as ask, and then approves the unlock requests of the keys primary and root.
change_cards() {
  ask "$1" "$2"
  [ "$(grep -c 'must unlock it now' "$(output "$1" "$2")")" -eq 2 ] || fail "'$1' did not ask to unlock both keys"
  approve "$1" "$2"
  approve "$1" "$2"
}
fingerprint() { on "$1" "gpg --with-colons $2" 2>/dev/null | awk -F: '$1 == "fpr" && !seen++ { print $10 }'; }
# refused LAPTOP STATUS TEXT COMMAND: it exits so, and says that.
refused() {
  expect "$2" on "$1" "$4" >"$work/refusal" 2>&1 </dev/null
  grep -qF -- "$3" "$work/refusal" || fail "'$4' did not say '$3': $(cat "$work/refusal")"
}

laptop_new ada ben cy dee eve fay
on_day 2030-03-04 192.0.2 ada ben cy dee eve
follow 'card new NAME'
for holder in ben cy dee eve; do send "$holder" "$holder.enrol" ada; done
follow 'ring init'
begin 'ceremony table' ada
values[HASH]=$(await 'ceremony table' ada '--plan \K[0-9a-f]{64}') values[TABLE]=$(await 'ceremony table' ada '--table \K\S+')
follow 'join --laptop NAME'
finish 'ceremony table' ada
attend "${present[@]}"
await_open "${present[@]}"
ask 'key public primary' ada
ask 'ca init' ada
end_meeting eve ends
send ada master.asc dee
send ada root.pem dee
refused ada 2 'no meeting is open' 'countersign request list'

on_day 2031-04-07 198.51.100 ada ben cy
refused ada 1 "this laptop's clock says 2031-04-07" 'countersign key meeting start --date 2030-04-07'
shift_clock cy 600
attend ada ben cy
meeting_says ada 'the clock of cy-laptop is about 10 minutes ahead'
meeting_says cy 'the clock of THIS laptop is about 10 minutes ahead'
[ -z "$(pgrep -f 'node run' || true)" ] || fail "nodes run without a majority of agreeing clocks"
on cy 'countersign key meeting end' >/dev/null 2>&1
ends "$later" cy 0
shift_clock cy -600
attend cy
await_open ada ben cy
say "a wrong date and a wrong clock were named before any node ran"
ask 'openpgp expire' ada
follow 'quick-generate-key'
values[SUBKEY]=$(fingerprint ada "--list-keys 'Signing 2031'")
ask 'openpgp bind' ada
grep -qF "${values[SUBKEY]}" "$(output 'approve --card' ben)" || fail "the approvers did not see the subkey's fingerprint"
on cy "gpg --batch --passphrase '' --quick-generate-key 'Dev <dev@example.org>' ed25519 && gpg --armor --export >dev.asc" 2>/dev/null
send cy dev.asc ada
ask 'openpgp certify' ada
ask 'ca crl' ada
on ben 'countersign status' >"$work/status" 2>&1
has_line ': good$' "$work/status" || fail "status is not good with a majority: $(cat "$work/status")"
refused ada 5 'take a full meeting' 'countersign key refresh primary --wait 0'
end_meeting ben finish
follow 'show-keys new.asc'
on ada 'gpg --batch --import new.asc && date >Release && gpg --batch --local-user keys@example.org --clearsign Release' 2>/dev/null
for file in new.asc Release.asc dev-certified.asc; do send ada "$file" ben; done
on ben 'gpg --batch --import new.asc dev-certified.asc && gpg --verify Release.asc && gpg --check-signatures dev@example.org' >"$work/gpg" 2>&1
has_line '^sig! .*Example Project' "$work/gpg" || fail "gpg does not accept the certification: $(cat "$work/gpg")"
say "gpg accepts the extended key, a signature of its subkey, and the certification"

on_day 2036-03-10 203.0.113 dee eve cy
attend dee eve cy
await_open dee eve cy
ask 'openpgp expire' dee
on dee 'gpg --show-keys --with-colons new.asc' 2>/dev/null | has_line "${values[SUBKEY]}" || fail "dee's key lacks the subkey of the meeting that she missed"
ask 'ca crl' dee
has_line '^CRL 2,' "$(output 'ca crl' dee)" || fail "the CRL does not follow that of the last meeting"
on dee 'openssl crl -in root.crl -CAfile root.pem -noout' 2>&1 | has_line 'verify OK' || fail "the CRL does not verify"
change_cards 'member revoke ben' dee
end_meeting cy ends
for line in 'ada-laptop last met on 2031-04-07' 'record 1: revoke ben' 'ben-laptop is revoked, but its shares stay usable'; do
  has_line -F "$line" "$(output 'meeting end' cy)" || fail "the end did not say '$line': $(cat "$(output 'meeting end' cy)")"
done

on_day 2036-09-15 10.9.8 ada cy dee eve fay ben
present=(ada cy dee eve fay)
follow 'card new fay'
follow 'join --laptop fay-laptop'
for file in fay.enrol fay-laptop.join; do send fay "$file" ada; done
attend ada cy dee eve
await_open ada cy dee eve
meeting_says ada 'record 1: revoke ben'
attend ben
meeting_says ben 'requesters is revoked'
on ben 'countersign key meeting end' >/dev/null 2>&1
ends "$later" ben 0
[ -s "$work/ada/$ring/nodes/ada-laptop-coordinator/shut-out" ] || fail "ada's nodes do not refuse ben's"
say "ada has caught up, and ben's laptop is not admitted"
change_cards 'member add fay' ada
begin 'device replace' ada
approve 'device replace' ada
values[FINGERPRINT]=$(await 'device replace' ada '--fingerprint \K[0-9a-f]{64}')
send ada fay-laptop.welcome fay
follow 'join fay-laptop.welcome'
attend fay
finish 'device replace' ada
await_open fay
end_meeting fay ends
has_line 'Nobody is absent' "$(output 'meeting end' fay)" || fail "the replacement is not complete: $(cat "$(output 'meeting end' fay)")"

on_day 2037-09-14 192.0.2 fay eve ada
send dee master.asc fay
attend fay eve ada
await_open fay eve ada
ask 'openpgp expire' fay
[ "$(fingerprint fay '--show-keys new.asc')" = "$(fingerprint ada '--show-keys master.asc')" ] || fail "the key's fingerprint has changed"
end_meeting eve ends
require_followed
say "the new holder signs with the same key"

# Each laptop's coordinator logs the signatures that it has released. Fay's journal must prove them all, although she came last.
mapfile -t requests < <(cat "$work"/*/"$ring"/nodes/*-coordinator/log/{,archive/}log-*.jsonl 2>/dev/null | jq -r 'select(.kind == "signature-released") | .request' | sort -u)
[ "${#requests[@]}" -ge 12 ] || fail "only ${#requests[@]} signatures are logged"
journal=$ring/nodes/fay-laptop-coordinator/journal
for request in "${requests[@]}"; do
  # The directory stands for its archives, which lack only the last meeting's requests.
  on fay "countersign audit evidence $request $journal --ring master || countersign audit evidence $request $journal/events.journal --ring master" >"$work/evidence" 2>&1 ||
    fail "$(cat "$work/evidence")"
  has_line '^key .* of ring master' "$work/evidence" || fail "the evidence of $request does not verify: $(cat "$work/evidence")"
done
for log in "$work"/*/"$ring"/nodes/*; do
  witnesses=()
  for other in "$work"/*/"$ring"/nodes/*; do [ "$other" = "$log" ] || witnesses+=(--witness "$other"); done
  on fay "countersign audit verify $log ${witnesses[*]} --ring master" >"$work/audit" 2>&1 || fail "$(cat "$work/audit")"
done
say "the evidence of all ${#requests[@]} signatures verifies, and so does every log, with all others as witnesses"
