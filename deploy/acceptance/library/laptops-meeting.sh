# shellcheck shell=bash disable=SC2154
# Meetings of the laptops of laptops.sh at which nobody types. Each holder has NAME.card and NAME.pin in their home directory.

# run_on LAPTOP STATUS COMMAND: the countersign command exits so. Its output is in $work/said.
run_on() {
  local got=0
  on "$1" "countersign $3" >"$work/said" 2>&1 </dev/null || got=$?
  [ "$got" -eq "$2" ] || fail "exit $got, want $2, on $1: $3: $(cat "$work/said")"
}
# open_meeting DATE LAPTOP...
open_meeting() {
  local laptop address=''
  gather "$1" 192.0.2 "${@:2}"
  present=("${@:2}") meetings=()
  for laptop in "${present[@]}"; do
    on "$laptop" "countersign key meeting start --date $1 $address" >"$work/$laptop.meeting" 2>&1 </dev/null &
    meetings+=($!) address=192.0.2.1
  done
  for laptop in "${present[@]}"; do until_true 240 grep -q 'The meeting is open' "$work/$laptop.meeting"; done
}
# agree COMMAND: the first who is present asks, and the first two approve.
agree() {
  local holder id
  run_on "${present[0]}" 4 "$1 --wait 0"
  id=$(grep -oE 'request [0-9a-f]{64}' "$work/said" | tail -n 1)
  for holder in "${present[@]:0:2}"; do run_on "$holder" 0 "approve ${id#* } --card $holder.card --pin-file $holder.pin --yes"; done
  run_on "${present[0]}" 0 "$1 --wait 240"
}
close_meeting() {
  local meeting
  run_on "${present[0]}" 0 'key meeting end'
  for meeting in "${meetings[@]}"; do wait "$meeting" || fail "a meeting failed: $(tail -n 5 "$work"/*.meeting)"; done
}
