# shellcheck shell=bash
# The plain ring is what earlier releases made by default, and what a ring file can still ask for: no set-up after the ceremony, and a key
# main that signs any bytes with a share that is not locked. Checks start from it to add HSMs, backups and keys by their guides.

# plain_ring_edit ADMIN_KEY_TYPE: prints the script of sed that makes this ring of a file from 'ring init'.
plain_ring_edit() {
  echo '/^# This follows the ceremony/,/^}/d; s/, unlock = [a-z]*, limits {[^}]*}//'
  [ "$1" = ed25519 ] || echo 's/purpose = admin, type = ed25519/purpose = admin, bits = 2048/'
}
