#!/usr/bin/env bash
# A guarded ring that the release made goes from 2-of-3 to 3-of-5, 3-of-7 and 2-of-3, and replaces a device whose directory was
# deleted. Documents are signed all the while, in both modes: none is lost, and openssl verifies each with the first public key.
# shellcheck source=deploy/acceptance/lib.sh
. "$(dirname "$0")/lib.sh"
cd "$work"
released="${RELEASED:?name a built checkout of the release}/deploy/bin/countersign"

# says STATUS PATTERN ARGUMENT...: the command exits so, and its output has the pattern.
says() {
  local status=$1 pattern=$2 got=0
  shift 2
  "$countersign" "$@" >said 2>&1 </dev/null || got=$?
  { [ "$got" -eq "$status" ] && grep -q -- "$pattern" said; } || fail "exit $got, want $status and '$pattern': $*: $(cat said)"
}

load() {
  local n modes=(parallel serial)
  for n in $(seq 500); do
    [ ! -e enough ] || return 0
    echo "document $n" >"doc-$n"
    if ! "$countersign" sign "doc-$n" --mode "${modes[n % 2]}" --wait 180 >load.log 2>&1 ||
      ! openssl dgst -sha256 -verify main.pem -signature "doc-$n.sig" "doc-$n" >>load.log 2>&1; then
      cp load.log load.failed
      return 1
    fi
    echo "$n" >>signed
  done
}
signed() { wc -l <signed; }
signed_more_than() { [ -e load.failed ] || [ "$(signed)" -gt "$1" ]; }
shares() { find "$COUNTERSIGN_HOME" -name '*.share' -exec sha256sum {} + | cut -d ' ' -f 1 | sort; }

# becomes SHAPE ARGUMENT...: after the admin command both keys have this shape, no earlier share file is left, and both modes sign.
becomes() {
  local shape=$1 key
  shift
  shares >shares.before
  [ -s shares.before ] || fail "no share files were found"
  says 0 'signed receipts' admin "$@" --wait 240
  for key in main swa; do grep -q "^key $key is in epoch .*: $shape\$" said || fail "$key is not $shape: $(cat said)"; done
  ! grep -q 'no receipt yet\|without a share' said || fail "a device is missing: $(cat said)"
  [ -z "$(shares | comm -12 - shares.before)" ] || fail "old share files are left after: $*"
  until_true 200 signed_more_than $(($(signed) + 1))
  [ ! -e load.failed ] || fail "during '$*': $(cat load.failed)"
  say "$shape after $SECONDS s; $(signed) documents signed"
}

expect 0 "$released" ring create --bits 2048 --devices 3 --threshold 2 --heartbeat-sources 1 >created 2>&1
"$released" key public main >main.pem
says 0 '' up --wait 300
echo "before any resharing" >before
says 0 '' sign before --evidence --wait 120

: >signed
load &
loading=$!

becomes '3 of amber, basalt, cobalt, dolomite, emerald' add-device dolomite emerald --threshold 3
becomes '3 of amber, basalt, cobalt, dolomite, emerald, feldspar, garnet' add-device feldspar garnet
becomes '2 of amber, dolomite, garnet' remove-device basalt cobalt emerald feldspar --threshold 2
[ "$(cd "$nodes" && echo *)" = "agents-amber agents-dolomite agents-garnet amber coordinator dolomite garnet pulse-1" ] ||
  fail "the removed nodes are still there: $(ls "$nodes")"
says 3 'could never sign again' admin remove-device amber dolomite

says 0 '' node kill amber
rm -r "${nodes:?}/amber"
becomes '2 of hematite, dolomite, garnet' replace-device amber --with hematite
touch enough
wait "$loading" || fail "a document was not signed: $(cat load.failed)"

say "the replacement signs, and the first evidence still verifies"
says 0 '' node kill dolomite
echo "after all changes" >after
says 0 '' sign after --evidence --wait 120
for file in before after; do says 0 '' verify "$file" "$file.sig" --evidence "$file.evidence"; done
"$countersign" key public main | cmp -s - main.pem || fail "the public key changed"
says 0 '' audit verify "$nodes/../removed/basalt" --witness "$nodes/coordinator"
says 0 '' down
[ -z "$(leftovers)" ] || fail "left behind: $(leftovers)"
