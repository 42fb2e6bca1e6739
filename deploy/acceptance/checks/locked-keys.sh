#!/usr/bin/env bash
# A release key with the defaults of 'key add', which people's cards lock, meets each loss that it must survive.
# The cures are those that the product prints, and the key signs after each.
# shellcheck source=deploy/acceptance/scenarios/library.sh
. "$(dirname "$0")/../scenarios/library.sh"

approvers='ada bo' people=$work/people

# compare ID COPY NAME...
compare() {
  local name
  for name in "${@:3}"; do must at "$name" approve "$1" --document "$2" --yes; done
}
accepted() { must cs verify "$1" "${2:-$1}.asc" --public-key release.pem; }
# release_signs: the people in $approvers compare a new file.
release_signs() {
  local file names
  file=$(document)
  read -ra names <<<"$approvers"
  compare "$(ask sign "$file" --key release --as openpgp)" "$file" "${names[@]}"
  must cs sign "$file" --key release --as openpgp --wait "$limit"
  accepted "$file"
}
needs_no_step() { json 'all(.findings[]; .state == "advice")' cs status; }
# is_unfinished KEY: status says so, and the key's locks follow by the command that it prints.
is_unfinished() {
  soon 0 "locks of key $1: .*the change of cards is unfinished" cs status
  has said "countersign key unlock $1"
  says 1 '' needs_no_step
  finished key unlock "$1"
  eventually needs_no_step
}
# changes ARGUMENT...: people approve the change, and not the unlock requests that follow it.
changes() {
  local names
  read -ra names <<<"$approvers"
  approve "$(ask "$@")" "${names[@]}"
  must cs "$@" --wait "$limit"
}

add_key() {
  new_cards ada bo cy dee
  cheapen ada bo cy dee
  must cs up --unattended --no-dealer --one-process --devices 3 --threshold 2 --heartbeat-sources 0 --wait 600 \
    --people "$people/ada.enrol,$people/bo.enrol,$people/cy.enrol"
  share_connection
  says 1 'give --as' cs key add release --type ed25519 --yes
  lacks said generating
  says 4 'losing 2 cards can end it' cs key add release --type ed25519 --as openpgp --yes --wait 0
  finished key add release --type ed25519 --as openpgp --yes
  cs key public release >release.pem
  soon 0 'key release, unlock request; locked (2 of ada, bo, cy): amber, basalt, cobalt' cs status --all
  release_signs
}

no_way_around() {
  says 3 "key settings release --unlock file' and 'countersign key limits release --compare digests" cs request grant --key release --count 1
  says 0 'unlocks nothing, so it does not count for key release' at cy card delegate --plain --to ada --keys release --until 1d --yes
  must at cy card revoke-delegation "$(sed -n 's/^delegation //p' said)"
}

restart_before_collection() {
  local id batch=(sign dist/one dist/two --key release --as openpgp -o signed/)
  mkdir dist
  echo one >dist/one
  echo two >dist/two
  id=$(ask "${batch[@]}")
  compare "$id" dist ada bo
  stop_and_start_nodes amber basalt cobalt
  await_up amber basalt cobalt
  soon '[45]' 'ada must approve again' cs "${batch[@]}" --wait 3
  says 0 "$id" at ada inbox
  compare "$id" dist ada bo
  must cs "${batch[@]}" --wait "$limit"
  accepted dist/two signed/two
}

lost_card() {
  rm "$people/ada.card"
  says '[12]' 'member replace-card' at ada doctor --card "$people/ada.card"
  new_card ada
  cheapen ada
  approvers='bo cy'
  changes member replace-card "$people/ada.enrol" --words "$(words_of ada)" --yes
  is_unfinished release
  approvers='ada bo'
  release_signs
}

replaced_site() {
  stop_nodes cobalt
  rm -r "${nodes:?}/cobalt"
  soon 0 'countersign device replace cobalt --with cobalt2' cs status
  approved device replace cobalt --with cobalt2 --yes
  await_up cobalt2
  eventually needs_no_step
  stop_nodes amber
  eventually is amber down
  release_signs
  start_nodes amber
  await_up amber
}

# The backups are older than the change, so that the restore brings back locks with the leaver's card.
leaver() {
  approved backup amber basalt --custodians ada,bo,cy --need 2 -o usb
  changes member add "$people/dee.enrol" --device all --revoke cy --words "$(words_of dee)" --yes
  is_unfinished release
  approvers='ada dee'
  release_signs
}

restore() {
  stop_nodes amber basalt
  rm -r "${nodes:?}"/{amber,basalt}
  soon 0 'countersign backup restore FILE --card CARD --card CARD' cs status
  with_cards ada bo
  says '[45]' 'backup restore confirm' cs backup restore usb/* "${cards[@]}" --wait 0 --yes
  await_up amber basalt
  approvers='ada bo'
  finished backup restore confirm
  soon 0 "run 'countersign backup amber basalt cobalt2 --custodians ada,bo,dee --need 2'" cs status
  approved backup amber basalt cobalt2 --custodians ada,bo,dee --need 2 -o usb
  eventually needs_no_step
  approvers='bo dee'
  release_signs
}

# printed_request NUMBER: the id of that request of 'key rebuilders'.
printed_request() {
  grep -aoP 'request \K[0-9a-f]{64}' handover.log | awk -v wanted="$1" '!seen[$0]++ && ++n == wanted { print } END { exit n < wanted }'
}

# The machines are added without the unlock request that follows, so only people can open the locks.
rebuilders() {
  local device card file number sites
  mapfile -t sites < <(cs status --format json | jq -r '.devices[] | select(.state == "up").name')
  echo 'version = 1, rules = [ { keys = [ release ] } ]' >rules.conf
  approved node add "${sites[@]/#/at-}" --local --role agents
  mkdir builds
  for device in "${sites[@]}"; do
    new_cards "$device"-{1,2}
    cheapen "$device"-{1,2}
    changes member add "$people/$device"-{1,2}.enrol --device "$device" --node "at-$device" --key release --rules rules.conf --accept-enrolments --yes
    for card in "$device"-{1,2}; do must cs node configure "at-$device" --card "$people/$card.card" --pin-file "$people/$card.pin"; done
    must cs node configure "at-$device" --builds builds
  done
  await_up "${sites[@]/%/-2}"
  "$countersign" key rebuilders release --yes --wait $((3 * limit)) >handover.log 2>&1 &
  for number in 1 2 3; do
    eventually printed_request $number
    approve "$(cat said)" ada bo
  done
  wait $! || fail "key rebuilders: $(excerpt handover.log)"
  has handover.log 'they approve three requests' 'approve only what their site has built'
  file=$(document)
  cp "$file" builds
  must cs sign "$file" --key release --as openpgp --wait "$limit"
  accepted "$file"
}

mkdir "$work/step"
cd "$work/step"
for part in add_key no_way_around restart_before_collection lost_card replaced_site leaver restore rebuilders; do
  $part
  say "ok: $part, at $SECONDS s"
done
stop_command_server
