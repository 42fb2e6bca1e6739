# shellcheck shell=bash disable=SC2034,SC2154
# Rings of release 0.1.0. A running one is upgraded node by node. Stored ones start under this build after a weekend; one of them
# is then switched off for three years, reshared, and handed over to people.
steps=(rolling-upgrade stored-database weekend years-later resharing conversion)
files=$work/0.1.0/files

# open_ring NAME: a stored ring. See freeze-samples.sh.
open_ring() {
  use_ring "$work/0.1.0/home" "$1"
  cp "$files/$1-main.pem" "$public_key"
}
# returns DOCUMENT: the ring still has the signature that it gave out.
returns() {
  must cs download "$(cat "$files/$1.id")" --output "$1.sig" --evidence
  must cmp "$files/$1.sig" "$1.sig"
}
# The waiting request is signed, the cancelled one stays cancelled, and a new document is signed.
goes_on() {
  cp "$files/$COUNTERSIGN_RING-waiting" waiting
  must cs download "$(cat "$files/$COUNTERSIGN_RING-waiting.id")" --output waiting.sig --wait "$limit"
  verifies waiting
  says '[1-9]' cancelled cs download "$(cat "$files/$COUNTERSIGN_RING-cancelled.id")" --output cancelled.sig
  signs
}
