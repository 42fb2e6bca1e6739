#!/usr/bin/env bash
# Follows protect-a-device.md at three sites, whose devices have SoftHSM tokens from birth. The ring adds a key, and signs after a reboot
# of every site. A copy of a device's directory is useless, and its disk has none of its secrets. Two tokens are wiped, and backups
# bring every key back.
# Needs root, and `mvn -Pdist -DskipTests package`.
# shellcheck source=../library/sites.sh
. "$(dirname "$0")/../library/sites.sh"
# shellcheck source=../library/sites-locked.sh
. "$(dirname "$0")/../library/sites-locked.sh"
# shellcheck source=../library/sites-start.sh
. "$(dirname "$0")/../library/sites-start.sh"
# shellcheck source=../library/sites-backups.sh
. "$(dirname "$0")/../library/sites-backups.sh"
# shellcheck source=../library/sites-softhsm.sh
. "$(dirname "$0")/../library/sites-softhsm.sh"
# shellcheck source=../library/sites-tokens.sh
. "$(dirname "$0")/../library/sites-tokens.sh"

make_ring_with_tokens
aside make_further_key
aside set_up_backups
sign_after_reboot
search_disk fra
try_stolen_copy
move_to_spare_token
wipe_two_tokens
restore_onto_new_tokens
confirm_and_sign
require_followed
