# shellcheck shell=bash disable=SC2034,SC2154
# The rings that the releases stored start under this build after a weekend, upgrade and sign, and their old evidence verifies.
# One of release 0.1.0 is first switched off for three years, and then reshared and handed over to people. No release needs to be built.
steps=(database weekend years-later upgrade resharing conversion release-0.2.0 release-0.3.0 release-0.4.0 release-0.5.0 release-0.6.0 release-0.7.0 release-0.8.0)
# shellcheck source=deploy/acceptance/scenarios/unsealing.sh
. "$scenarios/unsealing.sh"
people=$work/people
files=$work/0.1.0/files

# open_team VERSION: that release's ring, with its files in this directory and its people's cards. See freeze-library.sh.
open_team() {
  thaw "$1"
  use_ring "$work/$1/home" team
  cp -a "$work/$1/files/." .
  cp team-main.pem "$public_key"
  rm -rf "$people"
  mkdir "$people"
  cp {ada,bo,cy}.{card,pin} "$people"
  cp team.connection "$people/ring.connection"
}
# open_ring NAME: a ring of release 0.1.0. See freeze-0.1.0.sh.
open_ring() {
  use_ring "$work/0.1.0/home" "$1"
  cp "$files/$1-main.pem" "$public_key"
}
# returns DOCUMENT: the ring still has the signature that it gave out.
returns() {
  must cs request download "$(cat "$files/$1.id")" --output "$1.sig" --evidence
  must cmp "$files/$1.sig" "$1.sig"
}
# lists DOCUMENT: the history has that signature.
lists() { says 0 "$(cat "$files/$1.id") .* signed" cs request list --text "$(cat "$files/$1.id")"; }
# upgrades VERSION: status names the ring's version of records, and the plain command moves it to the newest.
upgrades() {
  soon '[0-9]*' "its records have version $1" cs status
  has said 'countersign ring upgrade'
  if [ -n "${approvers:-}" ]; then finished ring upgrade --yes; else must cs ring upgrade --yes --wait "$limit"; fi
  says 0 'upgrade the ring for good' cs ring history
  is_newest
}
# The ring needs no upgrade, and is told of none.
is_newest() {
  says 0 'the ring has records of version 6' cs ring upgrade
  says '[0-9]*' '' cs status
  lacks said 'countersign ring upgrade'
}
# proves FILE KEY: the evidence that the release wrote verifies.
proves() { must cs verify "$1" "$1.sig" --evidence "$1.evidence" --require "key=$2"; }
# The waiting request is signed, the cancelled one stays cancelled, and a new document is signed.
goes_on() {
  cp "$files/$COUNTERSIGN_RING-waiting" waiting
  must cs request download "$(cat "$files/$COUNTERSIGN_RING-waiting.id")" --output waiting.sig --wait "$limit"
  verifies waiting
  says '[1-9]' cancelled cs request download "$(cat "$files/$COUNTERSIGN_RING-cancelled.id")" --output cancelled.sig
  signs
}
