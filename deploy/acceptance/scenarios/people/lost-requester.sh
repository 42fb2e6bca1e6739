# shellcheck shell=bash disable=SC2154
# The only requester loses its files. One command with Fay's card brings it back, and a copy from before is told that it is old.
mkdir -p old/rings/team
mv "$COUNTERSIGN_HOME/rings/team/client" old/rings/team
says 1 'countersign node replace --local --card CARD' cs status
unzip -q "$root"/deploy/target/countersign-client-*.zip -d archive
client_launcher=$(echo "$PWD"/archive/*/bin/countersign)
(
  # shellcheck disable=SC2317 # Called by at and approved.
  cs() { "$client_launcher" "$@"; }
  says 0 'ring team' at fay status
  says 0 'the ring accepts it' at fay doctor
  approved node replace operator --local --card "$(card_of fay)" --pin-file "$people/fay.pin" --connection "$people/ring.connection"
)
says 2 'requester operator.*old copy' cs status --home old
