#!/usr/bin/env bash
# Tools that are not ours accept what a real ring signs. Runs the checks of formats/ on one ring: those named as arguments, or all.
# shellcheck source=deploy/acceptance/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=deploy/acceptance/run-checks.sh
. "$(dirname "$0")/run-checks.sh"

"$countersign" up --bits 2048 --devices 3 --threshold 2 --heartbeat-sources 0 --wait 300 >"$work/up.log" 2>&1 || fail "$(cat "$work/up.log")"
"$countersign" admin add-key "$root/deploy/acceptance/formats/keys.conf" >"$work/keys.log" 2>&1 || fail "$(cat "$work/keys.log")"
run_checks "$root/deploy/acceptance/formats" "$@"
