# shellcheck shell=bash disable=SC2154 # sites.sh sets the variables.
# Runs commands that no page shows on the hosts of sites.sh, while people approve their requests.

# The two people who approve.
approvers=(ben cy)
typed_log=$work/typed.log
: >"$work/approved"

# A check in which the connection file changes replaces this.
hand_out_connection() { :; }
# approve_as PERSON ID
approve_as() { in_terminal "$1" "countersign approve $2 --card $1.card --connection team.connection" "$typed_log.$1"; }
# Approves the requests that the running command has made.
approve_printed() {
  local id person approving
  grep -aoP 'request \K[0-9a-f]{64}' "$typed_log" | awk '!seen[$0]++' | grep -vxFf "$work/approved" >"$typed_log.ids" || return 0
  hand_out_connection
  while read -r -u 5 id; do
    echo "$id" >>"$work/approved"
    approving=()
    for person in "${approvers[@]}"; do
      approve_as "$person" "$id" &
      approving+=("$!")
    done
    for person in "${!approving[@]}"; do
      wait "${approving[person]}" || say "${approvers[person]} could not approve: $(tail -n 3 "$typed_log.${approvers[person]}")"
    done
  done 5<"$typed_log.ids"
}
# try_typed HOST COMMAND: runs it in a terminal while people approve what it asks for, and returns its exit code.
try_typed() {
  local running_command
  : >"$typed_log"
  in_terminal "$1" "$2" "$typed_log" &
  running_command=$!
  while kill -0 "$running_command" 2>/dev/null; do
    approve_printed
    sleep 0.2
  done
  approve_printed
  [ -z "${VERBOSE:-}" ] || sed "s/^/   $1 | /" "$typed_log"
  wait "$running_command"
}
typed() { try_typed "$@" || fail "exit $? of '$2' at $1: $(tail -n 15 "$typed_log")"; }

unlock_main() {
  await_up fra ams par
  typed ada 'countersign key unlock main'
}
