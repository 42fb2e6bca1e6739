#!/usr/bin/env bash
# Makes the 3-of-5 ring of docs/setup/laptops.md, and holds its meetings, each at new addresses: the one with the page's agenda
# after 13 months, one without the first holder after six years, and a full one that replaces a holder. Then it audits them all.
# Needs root, libfaketime, gpg, sq and apt-ftparchive. VERBOSE=1 shows all output.
# shellcheck source=deploy/acceptance/library/laptops.sh
. "$(dirname "$0")/../library/laptops.sh"
# shellcheck source=deploy/acceptance/library/laptops-page.sh
. "$(dirname "$0")/../library/laptops-page.sh"
# shellcheck source=deploy/acceptance/library/laptops-agenda.sh
. "$(dirname "$0")/../library/laptops-agenda.sh"

# change_cards TEXT LAPTOP: as ask, and then approves the unlock requests of the keys primary and root.
change_cards() {
  ask "$1" "$2"
  [ "$(grep -c 'must unlock it now' "$(output "$1" "$2")")" -eq 2 ] || fail "'$1' did not ask to unlock both keys"
  approve "$1" "$2"
  approve "$1" "$2"
}

laptop_new ada ben cy dee eve fay online user
mkdir "$work/safe"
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
ask 'openpgp revoke' ada
back_up ada cy
end_meeting eve ends
restore_elsewhere ada cy
cp "$work/ada.clock" "$work/user.clock"
verify_safe "$work"/{ada,ben,cy,dee,eve,restored}
verify_minutes_withhold "$(minutes_of ada)" "$(minutes_of eve)"
send ada master.asc dee
send ada root.pem dee

gather 2031-04-07 10.1.1 ada online user
says ada 2 'countersign request list' 'no meeting is open'
says ada 0 'countersign status' 'between meetings: good' '2030-03-04  eve-laptop' 'the CA certificate of key root'
write_agenda
follow 'meeting check'
contains "$(output 'meeting check' ada)" "${values[SUBKEY]}" "${developers[@]}"

on_day 2031-04-07 198.51.100 ada ben cy
# The laptops take the online machine's time, because its running ring cannot follow a change of its clock.
for laptop in ada ben cy; do cp "$work/online.clock" "$work/$laptop.clock"; done
says ada 1 'countersign key meeting start --date 2030-04-07' "this laptop's clock says 2031-04-07"
shift_clock cy 600
attend ada ben cy
meeting_says ada 'the clock of cy-laptop is about 10 minutes ahead'
meeting_says cy 'the clock of THIS laptop is about 10 minutes ahead'
nodes_are_off || fail "nodes run without a majority of agreeing clocks"
on cy 'countersign key meeting end' >/dev/null 2>&1
ends "$later" cy 0
shift_clock cy -600
attend cy
await_open ada ben cy
say "a wrong date and a wrong clock were named before any node ran"
sign_agenda
for sheet in "${sheets[@]}"; do contains "$sheet" "${values[SUBKEY]}" "${developers[@]}" 'keys@example.org' CRL; done
says ben 0 'countersign status' ': good'
says ada 5 'countersign key refresh primary --wait 0' 'take a full meeting'
end_meeting ada finish
say "the meeting took $(($(count_until 'meeting end') - $(count_until 'meeting check'))) commands, and one PIN of each holder"
says cy 0 'countersign key public primary --as openpgp | gpg --show-keys --with-subkey-fingerprints' "${values[SUBKEY]}"
says cy 0 'countersign status' '2032-05-11  the CRL of key root' "2032-05-11  the OpenPGP subkey ${values[SUBKEY]}"
verify_published
cp -r "$(minutes_of ada)" "$work/online/minutes"
values[FINGERPRINT]=$(ring_fingerprint ada)
follow 'audit minutes'
follow 'openpgp adopt'
sign_repository

on_day 2036-03-10 203.0.113 dee eve cy
attend dee eve cy
await_open dee eve cy
contains "$(output "$first" dee)" 'the CRL of key root: expired on 2032-05-11' ': expired on 2033-04-'
grep -E '^(published|extend|crl)' "$work/ada/agenda.conf" >"$work/dee/agenda.conf"
sign_agenda
says dee 0 "gpg --show-keys --with-colons $(minutes_of dee)/publish/primary.asc" "${values[SUBKEY]}"
says dee 0 "openssl crl -in $(minutes_of dee)/publish/root.crl -CAfile root.pem -noout -crlnumber" 'verify OK' 'crlNumber=0x02'
say "dee has continued the key and the CRLs of the meeting that she missed"
change_cards 'member revoke ben' dee
end_meeting cy ends
contains "$(output 'meeting end' cy)" "subkey ${values[SUBKEY]}: expired on 2032-05-11" 'Continue?' \
  'ada-laptop last met on 2031-04-07' 'record 2: revoke ben' 'ben-laptop is revoked, but its shares stay usable'

on_day 2036-09-15 10.9.8 ada cy dee eve fay ben
present=(ada cy dee eve fay)
follow 'card new fay'
follow 'join --laptop fay-laptop'
for file in fay.enrol fay-laptop.join; do send fay "$file" ada; done
attend ada cy dee eve
await_open ada cy dee eve
meeting_says ada 'record 2: revoke ben'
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
contains "$(output 'meeting end' fay)" 'Nobody is absent'

on_day 2037-09-14 192.0.2 fay eve ada
send dee master.asc fay
attend fay eve ada
await_open fay eve ada
send dee agenda.conf fay
sign_agenda
[ "$(fingerprint fay "--show-keys $(minutes_of fay)/publish/primary.asc")" = "$(fingerprint ada '--show-keys master.asc')" ] || fail "the key's fingerprint has changed"
# Eve and Ada leave, and Fay ends the meeting alone.
for laptop in eve ada; do kill "$(sed -n 's/^# process //p' "$work/$laptop/$ring"/client*/meeting-hosts)"; done
for laptop in eve ada; do ends "$later" "$laptop" 143; done
meeting_says fay 'too few laptops answer'
present=(fay)
end_meeting fay ends
contains "$(output 'meeting end' fay)" 'Present: ada-laptop, eve-laptop, fay-laptop.' 'left before the end'
require_followed
say "the new holder signs with the same key"

# Each laptop's coordinator logs the signatures that it has released. Fay's journal must prove them all, although she came last.
audit="countersign audit minutes --ring master --from ../*/$ring/nodes/*-laptop $ring/nodes/fay-laptop-coordinator"
says fay 0 "$audit -o before --until 2036-09-14" 'complete: the'
says fay 0 "$audit -o after --since 2036-09-16" 'complete: the'
# The shares that Ben's laptop had count for another hour, and only two of their holders have met since.
says fay 12 "$audit -o audit" 'INCOMPLETE: too few logs reach beyond 2036-09-15'
# Minutes list a slice by its entries, here the developers' keys, and do not list a coordinator's own records.
mapfile -t requests < <(cat "$work"/*/"$ring"/nodes/*-coordinator/log/{,archive/}log-*.jsonl 2>/dev/null | jq --slurp --raw-output '
  map(select(.kind == "request-accepted" and (.body.purpose == "slice" or (.body.requester | endswith("-coordinator")))).request) as $unlisted
  | map(select(.kind == "signature-released").request) - $unlisted | unique[][:12]')
[ "${#requests[@]}" -ge 12 ] || fail "only ${#requests[@]} signatures are logged"
contains "$work/fay/audit/minutes.txt" "${requests[@]}" "${developers[@]}"
! has_line "WORD" "$work/fay/audit/minutes.txt" || fail "a signature lacks its evidence: $(cat "$work/fay/audit/minutes.txt")"
for log in "$work"/*/"$ring"/nodes/*; do
  witnesses=()
  for other in "$work"/*/"$ring"/nodes/*; do [ "$other" = "$log" ] || witnesses+=(--witness "$other"); done
  on fay "countersign audit verify $log ${witnesses[*]} --ring master" >"$work/audit" 2>&1 || fail "$(cat "$work/audit")"
done
say "the evidence of all ${#requests[@]} signatures verifies, and so does every log, with all others as witnesses"
verify_safe "$work"/{ada,ben,cy,dee,eve,fay}
verify_minutes_withhold "$work/fay/audit"
