#!/usr/bin/env bash
# At three sites with a locked key that has owner consent, adds a site, retires another and moves the coordinator's, with one round of approvals each.
# Needs root, and `mvn -Pdist -DskipTests package`.
# shellcheck source=../library/sites.sh
. "$(dirname "$0")/../library/sites.sh"
# shellcheck source=../library/sites-locked.sh
. "$(dirname "$0")/../library/sites-locked.sh"
# shellcheck source=../library/sites-changes.sh
. "$(dirname "$0")/../library/sites-changes.sh"

make_locked_ring lis
demand_consent
add_a_site
retire_a_site
move_the_coordinators_site
unlock_and_sign
