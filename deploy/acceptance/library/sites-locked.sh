# shellcheck shell=bash disable=SC2154 # sites.sh sets the variables.
# Sourced after sites.sh by checks that start from a working ring with a locked key.
# shellcheck source=sites-typed.sh
. "$(dirname "${BASH_SOURCE[0]}")/sites-typed.sh"

amend_ring_file() { on user@ada "sed -i 's/name = main, /&unlock = arming, /' ring.conf && grep -q 'unlock = arming' ring.conf"; }

# make_locked_ring [HOST...]: makes the ring of plain-ring.md, and further hosts that only have the package.
# The key main has unlock = arming, and is open. Each person has team.connection, and Ada has main.pem. Go on with page_turn.
make_locked_ring() {
  page_read "$page"
  install_once fra ams par ada ben cy dee "$@"
  open_table '--bits 2048'
  follow 'join --site NAME'
  close_table
  send ben team.connection ada
  unlock_main
  follow 'key public'
  page_close
  stage "three sites have a locked key"
}
