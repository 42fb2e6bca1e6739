#!/usr/bin/env bash
# Follows after-a-theft.md at three sites with a locked key, and counts its commands and rounds of approvals.
# A stolen requester signs under its grant. After the pause every site reboots, and the coordinator loses one of the thief's signatures.
# Needs root, and `mvn -Pdist -DskipTests package`.
# shellcheck source=../library/sites.sh
. "$(dirname "$0")/../library/sites.sh"
# shellcheck source=../library/sites-locked.sh
. "$(dirname "$0")/../library/sites-locked.sh"
# shellcheck source=../library/sites-theft.sh
. "$(dirname "$0")/../library/sites-theft.sh"

make_locked_ring ci
give_ci_a_grant
thief_signs

page_turn "$guides/after-a-theft.md"
one_person_stops
pause_outlasts_reboot
find_out
revoke_and_resume
require_followed
count_commands
