#!/usr/bin/env bash
# A benchmark, outside CI: the time to pause a requester that floods the ring, against the same on the idle ring. Needs jq.
#
# The ring is 2-of-3, with a process for each node. Three people approve for an RSA-2048 key. The flood is FLOOD commands (default: 2) of the
# requester, each of which signs an approved batch of 300 files, 64 at a time. A time is that of the whole command, with a cheap card and in a Java that
# already runs, until all three devices have acknowledged. The result is a ratio of medians of ROUNDS pairs (default: 3).
# A pause that does not stop the flood is a failure, and a missed goal is not.
# shellcheck source=deploy/acceptance/scenarios/library.sh
. "$(dirname "$0")/../scenarios/library.sh"
mkdir "$work/step"
cd "$work/step"
new_cards ada bo cy
cheapen ada bo cy
must cs up --unattended --devices 3 --threshold 2 --bits 2048 --heartbeat-sources 0 --wait 600 \
  --people "$(printf '%s\n' "$work"/people/*.enrol | paste -sd,)"
share_connection
ask sign "$(document)" >/dev/null
requester=$(cs request list --format json 2>/dev/null | jq -r '.requests[0].requester')

# timed_pause SERIES
timed_pause() {
  local began=$EPOCHREALTIME
  says 0 '^stopped: ' at cy pause --requester "$requester"
  awk "BEGIN { print $EPOCHREALTIME - $began }" >>"$1.series"
}
resume() {
  says 0 '^still paused: ' at ada resume --requester "$requester" --yes
  says 0 '^resumed: ' at bo resume --requester "$requester" --yes
}
released() { entries coordinator | grep -c '"kind":"signature-released"' || true; }
has_released() { (($(released) >= $1)); }
flooded_pause() {
  local before run n runs=() pids=()
  before=$(released)
  for _ in $(seq "${FLOOD:-2}"); do
    run=$(next flood)
    mkdir "$run"
    for n in $(seq 300); do echo "$run $n" >"$run/$n.txt"; done
    approve "$(ask sign "$run"/*.txt)" ada bo
    runs+=("$run")
  done
  for run in "${runs[@]}"; do
    "$countersign" sign "$run"/*.txt --wait 600 >"$run.log" 2>&1 &
    pids+=($!)
  done
  eventually has_released $((before + 30))
  timed_pause flooded
  (($(released) < before + 300 * ${#runs[@]})) || fail "the flood was over before the pause"
  sleep 2 # Partial signatures from before the pause may still be combined.
  before=$(released)
  sleep 1
  (($(released) == before)) || fail "the requester still gets signatures"
  kill "${pids[@]}" 2>/dev/null || true
  wait "${pids[@]}" || true
}
median() { sort -n "$1.series" | awk '{ time[NR] = $1 } END { print time[int(NR / 2) + 1] }'; }

timed_pause warm-up
resume
for _ in $(seq "${ROUNDS:-3}"); do
  flooded_pause
  resume
  timed_pause idle
  resume
done
say "seconds under the flood: $(paste -sd' ' flooded.series); idle: $(paste -sd' ' idle.series)"
say "a pause under a flood, to one on the idle ring: $(awk "BEGIN { printf \"%.2f\", $(median flooded) / $(median idle) }") (goal 2)"
