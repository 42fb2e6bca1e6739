#!/usr/bin/env bash
# On the ring of plain-ring.md, follows keys.md, console.md, sign/acme.md and sign/rebuilders.md, and counts their commands.
# Then it looks at the busiest host from inside its units. NO_DEALER=1 makes a ring without a dealer.
# Needs root, and `mvn -Pdist -DskipTests package`.
# shellcheck source=../library/sites.sh
. "$(dirname "$0")/../library/sites.sh"
# shellcheck source=../library/sites-start.sh
. "$(dirname "$0")/../library/sites-start.sh"
# shellcheck source=../library/sites-console.sh
. "$(dirname "$0")/../library/sites-console.sh"
# shellcheck source=../library/sites-acme.sh
. "$(dirname "$0")/../library/sites-acme.sh"
# shellcheck source=../library/sites-hosts.sh
. "$(dirname "$0")/../library/sites-hosts.sh"
# shellcheck source=../library/sites-rebuilders.sh
. "$(dirname "$0")/../library/sites-rebuilders.sh"
page_read "$page"

install_once fra ams par ada ben cy dee
open_table '--bits 2048'
follow 'join --site NAME'
close_table
first_signature
follow 'countersign status'

add_a_key
console_at_sites
if has_dealer; then acme_at_sites; else acme_at_sites '--type ed25519'; fi
rebuilders_at_sites
require_followed
units_are_apart fra
doctor_sees_an_open_unit fra fra-pulse
until_true 300 only_the_rebuild_needs_a_step
