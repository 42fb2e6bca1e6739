#!/usr/bin/env bash
# Sets up the ring that has all protections together, and leaves the snapshot from which other checks start.
# Booted from it, the ring is good. People approve a CI job's release, and all sites reboot, which locks the key again.
# The job says who must approve once more, and then collects the release.
# Needs root, and `mvn -Pdist -DskipTests package`.
# shellcheck source=../library/sites.sh
. "$(dirname "$0")/../library/sites.sh"
# shellcheck source=../library/sites-combined.sh
. "$(dirname "$0")/../library/sites-combined.sh"

start_combined_ring
await_renewed
quick ada 'countersign status' || fail "the ring is not good"
on fra 'countersign doctor' >"$work/doctor" 2>&1 || fail "doctor at fra: $(cat "$work/doctor")"

# shellcheck disable=SC2154 # The library sets it.
asks_for_approval_again() { ! ci_job 2s && has_line 'ben must approve again' "$typed_log"; }
approve_release first
host_reboot fra ams par
await_up fra ams par
until_true 120 asks_for_approval_again
compare_and_approve
collect_release
stage "a release outlasts a reboot of all sites"
