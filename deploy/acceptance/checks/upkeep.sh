#!/usr/bin/env bash
# Follows backups.md and recovery.md on the combined ring. Two refreshes pass with no backup command. Two sites are then destroyed,
# and come back from the files that had left their hosts by themselves. The restored ring refreshes again. It counts a year's commands and approvals.
# Needs root, and `mvn -Pdist -DskipTests package`.
# shellcheck source=../library/sites.sh
. "$(dirname "$0")/../library/sites.sh"
# shellcheck source=../library/sites-combined.sh
. "$(dirname "$0")/../library/sites-combined.sh"
# shellcheck source=../library/sites-upkeep.sh
. "$(dirname "$0")/../library/sites-upkeep.sh"

# The two sites would take the majority of three coordinators with them.
coordinators=1
start_combined_ring
page_resume <(cat "$operate"/{backups,recovery}.md) "$backups_are_set_up"

host_reboot par
await_up fra ams par
refresh_while_the_store_fails
refresh_all dee
await_renewed

lose_and_restore fra ams
confirm_restore
unlock_main
check_restore
refresh_all ada
await_renewed
ship_release restored
require_followed
count_the_year
