# Shared by backup.sh and backup-long.sh.
# shellcheck shell=bash source=deploy/acceptance/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
cd "$work" || exit
umask 077

# says STATUS PATTERN COMMAND...: the command exits so, and its output has the pattern.
says() {
  local status=$1 pattern=$2 got=0
  shift 2
  "$@" >said 2>&1 </dev/null || got=$?
  { [ "$got" -eq "$status" ] && grep -q -- "$pattern" said; } || fail "exit $got, want $status and '$pattern': $*: $(cat said)"
}
new_card() {
  echo "the PIN of $1" >"$1.pin"
  says 0 . "$countersign" card new "$1" --card "${2:-$1.card}" --pin-file "$1.pin" --output "$1.enrol"
}
# signs FILE: the ring signs a new file under the key in main.pem.
signs() {
  echo "$1" >"$1"
  says 0 . "$countersign" sign "$1" --wait 120
  openssl dgst -sha256 -verify main.pem -signature "$1.sig" "$1" >/dev/null || fail "the signature of $1"
}
# lose NODE: its process and its disk are gone.
lose() {
  says 0 'held down' "$countersign" node kill "$1"
  mv "$nodes/$1" lost && rm -r lost
}
all_stale() { "$countersign" backup list --format json | jq -e 'all(.state == "stale")'; }
