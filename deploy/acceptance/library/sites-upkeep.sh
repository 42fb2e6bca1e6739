# shellcheck shell=bash disable=SC2034,SC2154 # sites.sh sets and reads the variables.
# The steps of checks/upkeep.sh.

refreshes_a_year=4

new_site() {
  host_new "$1" template
  followed["$(index_of 'apt install') $1"]=copied
  install_softhsm "$1"
  new_token "$1" "$1"
}

epochs() { status | jq -c '[.keys[].epoch]'; }
are_later() { epochs | jq -e --argjson before "$1" '[., $before] | transpose | all(.[0] > .[1])' >/dev/null || ! sleep 3; }
# upkeep PERSON COMMAND: the person types it and leaves, and people approve what it asked for. Notes the number of approvals.
upkeep() {
  local before code=0
  before=$(wc -l <"$work/approved")
  try_typed "$1" "$2 --card $1.card --connection team.connection --wait 0" || code=$?
  [ "$code" -eq 4 ] || fail "exit $code of '$2': $(cat "$typed_log")"
  echo $((($(wc -l <"$work/approved") - before) * ${#approvers[@]})) >>"$work/approvals"
}
# refresh_all PERSON: the same person's command, repeated at once, would only report their first refresh.
refresh_all() {
  local before
  before=$(epochs)
  upkeep "$1" 'countersign key refresh --all'
  until_true 400 are_later "$before"
  stage "all keys are refreshed, from the epochs $before"
}

# The account of ams is full during a refresh. Once it has room, nobody types a command.
refresh_while_the_store_fails() {
  await_renewed
  stored_at ams >"$work/stored"
  on ams@vault 'sed -i "s/ serve/& --files 1/" .ssh/authorized_keys'
  refresh_all ada
  until_true 200 lagging_are ams
  until_true 120 has_finding backup-store-failing
  on ams '! countersign doctor >found && grep -q "no room" found' || fail "doctor at ams: $(on ams 'cat found')"
  still_stored ams "$work/stored" || fail "a former file of ams is gone"
  on ams@vault 'sed -i "s/ --files 1//" .ssh/authorized_keys'
  await_renewed
  stage "status and doctor report a failing store, and the renewal recovers by itself"
}

count_the_year() {
  local approvals
  approvals=$((refreshes_a_year * $(sort -n "$work/approvals" | tail -n 1)))
  grep -qF "takes $refreshes_a_year commands and $approvals approvals" "$root/deploy/docs/operate/backups.md" || fail "the manual does not say that a year takes $approvals approvals"
  stage "a year takes $refreshes_a_year commands and $approvals approvals"
}
