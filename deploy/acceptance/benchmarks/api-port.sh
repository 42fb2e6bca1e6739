#!/usr/bin/env bash
# A benchmark, outside CI: a signature and a pause while strangers keep the API port busy, against the same on the idle ring.
# Needs root, for a network namespace of its own, and ip, jq and python3.
#
# The ring is 2-of-3, in one process. CALLERS strangers (default: 200) connect again and again, from one address and from 50.
# A signature is a request, two people's approvals and the download. Commands use cheap cards and a Java that already runs.
# The phases alternate for ROUNDS rounds (default: 3), and the results are ratios of medians. A missed goal is no failure.
[ "${1:-}" = --isolated ] || exec unshare --net bash "$0" --isolated
# shellcheck source=deploy/acceptance/scenarios/library.sh
. "$(dirname "$0")/../scenarios/library.sh"
ip link set lo up
# The listener exempts 127.0.0.1, so the team calls from another address.
ip address add 127.0.1.1/32 dev lo
ip route replace local 127.0.0.1 dev lo table local src 127.0.1.1
mkdir "$work/step"
cd "$work/step"
new_cards ada bo cy
cheapen ada bo cy
must cs up --unattended --one-process --devices 3 --threshold 2 --bits 2048 --heartbeat-sources 0 --wait 600 \
  --people "$(printf '%s\n' "$work"/people/*.enrol | paste -sd,)"
share_connection
port=$(grep -oP -m 1 '127\.0\.0\.1:\K[0-9]+' "$work/people/ring.connection")

signature() {
  local file
  file=$(document)
  approve "$(ask sign "$file")" ada bo
  must cs sign "$file" --wait 60
}
# timed SERIES COMMAND...
timed() {
  local began=$EPOCHREALTIME
  "${@:2}"
  awk "BEGIN { printf \"%.2f\n\", $EPOCHREALTIME - $began }" >>"$1.series"
}
# measure PHASE
measure() {
  timed "signature-$1" signature
  timed "pause-$1" says 0 '^stopped: ' at cy pause --requester "$requester"
  must at ada resume --requester "$requester" --yes
  says 0 '^resumed: ' at bo resume --requester "$requester" --yes
}
# flooded ADDRESSES
flooded() {
  local began=$SECONDS load
  python3 "$root/deploy/acceptance/benchmarks/strangers.py" "$port" "${CALLERS:-200}" "$1" >answers &
  load=$!
  sleep 4
  measure "$1"
  kill "$load" || fail "the flood was over before the measurement"
  wait "$load" || true
  [ -s answers ] || fail "no stranger got an answer"
  say "strangers at $1 address(es) got $(wc -l <answers) answers in $((SECONDS - began)) s"
}
median() { sort -n "$1.series" | awk '{ time[NR] = $1 } END { print time[int(NR / 2) + 1] }'; }

signature
requester=$(cs request list --format json 2>/dev/null | jq -r '.requests[0].requester')
measure warm-up
for _ in $(seq "${ROUNDS:-3}"); do
  flooded 1
  measure idle
  flooded 50
done
for action in signature pause; do
  say "$action, idle: $(paste -sd' ' "$action-idle.series") s"
  for addresses in 1 50; do
    ratio=$(awk "BEGIN { printf \"%.2f\", $(median "$action-$addresses") / $(median "$action-idle") }")
    say "$action, strangers at $addresses address(es): $(paste -sd' ' "$action-$addresses.series") s; $ratio times idle (goal 2)"
  done
done
says 0 api-flooded cs status --format json
