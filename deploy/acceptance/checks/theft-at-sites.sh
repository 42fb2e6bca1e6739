#!/usr/bin/env bash
# Follows "CI is stolen" of theft.md on the combined ring, and counts its commands and rounds of approvals.
# A stolen requester signs under its grant. After the pause every site reboots, and the coordinator loses one of the thief's signatures.
# Needs root, and `mvn -Pdist -DskipTests package`.
# shellcheck source=../library/sites.sh
. "$(dirname "$0")/../library/sites.sh"
# shellcheck source=../library/sites-combined.sh
. "$(dirname "$0")/../library/sites-combined.sh"
# shellcheck source=../library/sites-theft.sh
. "$(dirname "$0")/../library/sites-theft.sh"

# Standbys would give the coordinator the signature back.
coordinators=1
start_combined_ring
give_ci_a_grant
thief_signs

page_read <(sed -n '/^## CI is stolen/,/^## /p' "$operate/theft.md")
one_person_stops
pause_outlasts_reboot
find_out
revoke_and_resume
ship_release resumed
require_followed
count_commands
