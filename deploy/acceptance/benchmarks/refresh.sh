#!/usr/bin/env bash
# Measures how long the refresh of a 3-of-5 RSA-3072 key takes, from the signed order to the applied commit, by the coordinator's
# audit log. It reports and does not judge.
# shellcheck source=deploy/acceptance/lib.sh
. "$(dirname "$0")/../lib.sh"

expect 0 "$countersign" up --machines --bits 3072 --devices 5 --threshold 3 --wait 600 >/dev/null 2>&1
for round in 1 2 3; do
  "$countersign" key refresh main --wait 120 >"$work/said" 2>&1 || fail "$(cat "$work/said")"
  seconds=$(cat "$nodes"/coordinator/log/log-*.jsonl | jq -s '
    [.[] | select(.kind == "node-record-taken").at | (.[0:19] + "Z" | fromdate) * 1000 + (.[20:23] | tonumber)]
    | (.[-1] - .[-2]) / 1000')
  say "refresh $round: $seconds s"
done
