#!/usr/bin/env bash
# At three sites with locked keys, adds a site, retires another and moves the coordinator's, with one round of approvals each.
# Needs root, and `mvn -Pdist -DskipTests package`.
# shellcheck source=../library/sites.sh
. "$(dirname "$0")/../library/sites.sh"
# shellcheck source=../library/sites-locked.sh
. "$(dirname "$0")/../library/sites-locked.sh"
# shellcheck source=../library/sites-changes.sh
. "$(dirname "$0")/../library/sites-changes.sh"

make_locked_ring lis
add_a_site
retire_a_site
move_the_coordinators_site
unlock_and_sign
