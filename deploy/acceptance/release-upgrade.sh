#!/usr/bin/env bash
# A guarded ring that the release made and runs goes over to this build node by node, as deploy/docs/upgrading.md says,
# while the released client signs one document after another. No request is refused or lost.
# shellcheck source=deploy/acceptance/lib.sh
. "$(dirname "$0")/lib.sh"
new=$countersign
countersign="${RELEASED:?name a built checkout of the release}/deploy/bin/countersign"

expect 0 "$countersign" up --wait 300 --bits 2048 --devices 3 --threshold 2 >"$work/up.log" 2>&1
"$countersign" key public main >"$work/main.pem"

load() {
  local n mode
  for n in $(seq 500); do
    [ ! -e "$work/enough" ] || return 0
    mode=parallel
    [ $((n % 2)) -eq 0 ] || mode=serial
    echo "document $n" >"$work/doc-$n"
    if ! "$countersign" sign "$work/doc-$n" --mode "$mode" --wait 180 >/dev/null 2>"$work/load.log" ||
      ! openssl dgst -sha256 -verify "$work/main.pem" -signature "$work/doc-$n.sig" "$work/doc-$n" >>"$work/load.log" 2>&1; then
      cp "$work/load.log" "$work/load.failed"
      return 1
    fi
    echo "$n" >>"$work/signed"
  done
}
: >"$work/signed"
signed() { wc -l <"$work/signed"; }
signed_since() { [ -e "$work/load.failed" ] || [ "$(signed)" -gt "$1" ]; }
still_signs() {
  until_true 200 signed_since "$(signed)"
  [ ! -e "$work/load.failed" ] || fail "$1: $(cat "$work/load.failed")"
}
is_up() { "$countersign" status | has_line -E "^  $1 +up "; }

# The released supervisor lets go of a node, and this build runs it as the systemd unit would.
upgraded=()
upgrade() {
  expect 0 "$countersign" node kill "$1" >/dev/null 2>&1
  sed -i '/^heartbeat.software/d' "$nodes/$1/node.conf"
  COUNTERSIGN_CLIENT_OPTS=-XX:TieredStopAtLevel=1 supervise "$1" >"$work/$1.log" 2>&1 &
  upgraded+=($!)
}
supervise() {
  local node status
  trap 'kill "$node"; wait "$node"; exit 0' TERM
  for _ in 1 2 3 4 5; do
    "$new" node run --conf "$nodes/$1/node.conf" &
    node=$!
    wait "$node" && status=0 || status=$?
    [ "$status" -eq 75 ] || return "$status"
  done
}

load &
loading=$!

software=$("$new" node software)
for source in pulse-1 pulse-2 pulse-3; do
  echo "heartbeat.software = [ $software ]" >>"$nodes/$source/node.conf"
  expect 0 "$countersign" node kill "$source" >/dev/null 2>&1
  expect 0 "$countersign" node start "$source" >/dev/null 2>&1
done

upgrade coordinator
still_signs "with the coordinator upgraded"
for device in amber basalt cobalt; do
  upgrade "agents-$device"
  upgrade "$device"
  until_true 120 grep -q 'is armed' "$work/$device.log"
  until_true 120 is_up "$device"
  still_signs "with $device upgraded"
  say "$device and its agents run this build; $(signed) documents signed"
done
for source in pulse-1 pulse-2 pulse-3; do
  upgrade "$source"
  still_signs "with $source upgraded"
done
touch "$work/enough"
wait "$loading" || fail "a document was not signed: $(cat "$work/load.failed")"
! grep -h 'wrong-software' "$work"/*.log || fail "an alarm about the software"
say "all 10 nodes run this build; $(signed) documents were signed meanwhile, none was refused or lost"

# The upgraded ring can be changed, and the logs that two builds wrote are sound.
expect 0 "$new" admin revoke anna --wait 120 >/dev/null 2>&1
echo "after the upgrade" >"$work/after"
expect 0 "$new" sign "$work/after" --evidence --wait 120 >/dev/null 2>&1
expect 0 "$new" verify "$work/after" "$work/after.sig" --evidence "$work/after.evidence" >/dev/null
kill "${upgraded[@]}"
wait "${upgraded[@]}" || true
expect 0 "$new" audit verify "$nodes/amber" --witness "$nodes/coordinator" --witness "$nodes/basalt" >/dev/null
expect 0 "$countersign" down
[ -z "$(leftovers)" ] || fail "left behind: $(leftovers)"
