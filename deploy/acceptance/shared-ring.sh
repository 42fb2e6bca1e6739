#!/usr/bin/env bash
# Starts one default ring and runs the checks of on-ring/ on it: those that are named as arguments, or all.
# shellcheck source=deploy/acceptance/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=deploy/acceptance/run-checks.sh
. "$(dirname "$0")/run-checks.sh"

expect 0 "$countersign" up --wait 300 >"$work/up.log" 2>&1
run_checks "$root/deploy/acceptance/on-ring" "$@"
