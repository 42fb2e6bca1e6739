#!/usr/bin/env bash
# Follows tokens.md on the combined ring, whose devices have SoftHSM tokens from birth. The ring adds a key, and signs after a reboot
# of every site. A copy of a device's directory is useless, and its disk has none of its secrets. Two tokens are wiped, and backups
# bring every key back.
# Needs root, and `mvn -Pdist -DskipTests package`.
# shellcheck source=../library/sites.sh
. "$(dirname "$0")/../library/sites.sh"
# shellcheck source=../library/sites-combined.sh
. "$(dirname "$0")/../library/sites-combined.sh"
# shellcheck source=../library/sites-start.sh
. "$(dirname "$0")/../library/sites-start.sh"
# shellcheck source=../library/sites-tokens.sh
. "$(dirname "$0")/../library/sites-tokens.sh"

start_combined_ring
page_resume "$root/deploy/docs/setup/tokens.md" "$tokens_are_set_up"
aside make_further_key
await_renewed
sign_after_reboot
search_disk fra
try_stolen_copy
move_to_spare_token
wipe_two_tokens
restore_onto_new_tokens
confirm_and_sign
require_followed
