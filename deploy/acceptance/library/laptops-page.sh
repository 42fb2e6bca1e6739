# shellcheck shell=bash disable=SC2034,SC2154
# Follows the meetings of docs/setup/laptops.md on the laptops of laptops.sh, with a terminal for each command.
shopt -s extglob
page=$root/deploy/docs/setup/laptops.md ring=.countersign/rings/master first=$'meeting start\n' later='meeting start ADDRESS'
page_variant() { sed 's/--x509-root$/& --bits 2048/; s|/media/safe|../safe|; /meeting sign/s/ada.card/NAME.card/'; }
page_read "$page"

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
nodes_are_off() { [ -z "$(pgrep -f 'node run.*/rings/master/' || true)" ]; }
# end_meeting LAPTOP ends|finish: the second also compares each command's output with the guide.
end_meeting() {
  local laptop
  begin 'meeting end' "$1"
  "$2" 'meeting end' "$1" 0
  for laptop in "${present[@]}"; do start_command "$laptop" && "$2" "$start" "$laptop" 0; done
  nodes_are_off || fail "nodes still run after the meeting"
}
# approve_as ends|finish HOLDER...: each approves the first request that waits. The second also compares the output with the guide.
approve_as() {
  local holder
  for holder in "${@:2}"; do begin 'approve --card' "$holder"; done
  for holder in "${@:2}"; do "$1" 'approve --card' "$holder" 0; done
}
# approve TEXT LAPTOP: once that command has asked, a majority approves.
approve() {
  await "$1" "$2" 'request [0-9a-f]{64}' >/dev/null
  approve_as ends "${present[@]:0:3}"
}
# ask TEXT LAPTOP: runs a command that needs one round of approvals.
ask() {
  begin "$1" "$2"
  approve "$1" "$2"
  finish "$1" "$2"
}
# sign_agenda: the first who is present asks for agenda.conf, and the next two approve. Each must type exactly one PIN.
sign_agenda() {
  local asker=${present[0]} holder sheet
  begin 'meeting sign' "$asker"
  await 'meeting sign' "$asker" 'request [0-9a-f]{64}' >/dev/null
  approve_as finish "${present[@]:1:2}"
  finish 'meeting sign' "$asker"
  sheets=("$(output 'meeting sign' "$asker")")
  for holder in "${present[@]:1:2}"; do sheets+=("$(output 'approve --card' "$holder")"); done
  for sheet in "${sheets[@]}"; do
    [ "$(grep -v PINFILE "$sheet" | grep -c 'PIN.*: *$')" -eq 1 ] || fail "not exactly one PIN: $(cat "$sheet")"
    [ "$(grep -c 'is this what you approve' "$sheet")" -eq 1 ] || fail "not exactly one sheet: $(cat "$sheet")"
  done
}
# minutes_of LAPTOP: prints the folder of its newest minutes.
minutes_of() { find "$work/$1/$ring/minutes" -mindepth 1 -maxdepth 1 | sort | tail -n 1; }
ring_fingerprint() { grep -oPm 1 'sha256 = "\K\w+' "$work/$1/$ring"/client*/client.conf; }
fingerprint() { on "$1" "gpg --with-colons $2" 2>/dev/null | awk -F: '$1 == "fpr" && !seen++ { print $10 }'; }
# contains FILE TEXT...: the file has each text.
contains() {
  local text
  for text in "${@:2}"; do grep -qF -- "$text" "$1" || fail "'$text' is missing from: $(cat "$1")"; done
}
# says LAPTOP STATUS COMMAND TEXT...: the command exits so, and prints each text. Its output is in $work/said.
says() {
  local got=0
  on "$1" "$3" >"$work/said" 2>&1 </dev/null || got=$?
  [ -z "${VERBOSE:-}" ] || sed "s/^/   $1 | /" "$work/said"
  [ "$got" -eq "$2" ] || fail "exit $got, want $2, on $1: $3: $(cat "$work/said")"
  contains "$work/said" "${@:4}"
}
