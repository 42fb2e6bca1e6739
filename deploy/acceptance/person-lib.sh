# shellcheck shell=bash disable=SC2154
# Sourced after lib.sh by checks in which people approve. Their files are in the current directory.

# at NAME COMMAND...: runs it as that person, on a machine of their own.
at() {
  local who=$1
  shift
  COUNTERSIGN_HOME=$work/$who COUNTERSIGN_CARD=$who.card COUNTERSIGN_PIN_FILE=$who.pin COUNTERSIGN_CONNECTION=team.connection "$countersign" "$@"
}
# says STATUS PATTERN COMMAND...: the command exits so, and its output has the pattern.
says() {
  local status=$1 pattern=$2 got=0
  shift 2
  "$@" >said 2>&1 || got=$?
  { [ "$got" -eq "$status" ] && grep -q -- "$pattern" said; } || fail "exit $got, want $status and '$pattern': $*: $(cat said)"
}
# ask COMMAND...: the requester's command must wait for people. Prints the request's id.
ask() {
  says 4 '' "$countersign" "$@" --wait 1
  grep -oE '\b[0-9a-f]{64}\b' said | tail -1
}
