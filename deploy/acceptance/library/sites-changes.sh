# shellcheck shell=bash disable=SC2154 # sites.sh and sites-typed.sh set the variables.
# Sourced after sites-locked.sh: adds, moves and retires a site. People approve only after Ada's command has ended.

# order_late ARGUMENTS: Ada asks for a change and does not wait. Then two people approve.
order_late() {
  local status=0
  in_terminal ada "countersign $1 --wait 0" "$typed_log" || status=$?
  [ "$status" -eq 4 ] || fail "exit $status of $1: $(cat "$typed_log")"
  [ -z "${VERBOSE:-}" ] || cat "$typed_log"
  approve_printed
}
status_has() {
  status >"$work/status.json" || true
  jq -e "$1" "$work/status.json" >/dev/null || ! sleep 3
}
await_status() { until_true 120 status_has "$1"; }
await_no_fault() { await_status '.findings | all(.state == "advice" and .cause != "resharing")'; }

# Gives the key owner consent. A change that the administrators have approved then ends with the request for that consent.
# It is asked anew, and replaced by one whose command waits for both requests.
demand_consent() {
  local ids person change='key settings main --no-owner-consent'
  typed ada 'countersign key settings main --owner-consent'
  in_terminal ada "countersign $change --wait 0" "$typed_log" || true
  mapfile -t ids < <(grep -aoP 'request \K[0-9a-f]{64}(?= is for)' "$typed_log")
  [ ${#ids[@]} -eq 2 ] || fail "not a consent and a record: $(cat "$typed_log")"
  for person in ben cy; do
    in_terminal $person "countersign approve ${ids[1]} --card $person.card --connection team.connection" "$typed_log"
  done
  on user@ada "countersign request cancel ${ids[0]}"
  await_status '.open == 0'
  ! in_terminal ada "countersign $change --wait 0" "$typed_log" || fail "the change was made without consent"
  grep -aq 'key main has not consented' "$typed_log" || fail "$(cat "$typed_log")"
  in_terminal ada "countersign $change --wait 0" "$typed_log" || [ $? -eq 4 ] || fail "it is not asked anew: $(cat "$typed_log")"
  typed ada 'countersign key settings main --self-approval --replace-pending'
  await_status '.open == 0'
  stage "a change ends with its consent"
}

add_a_site() {
  local cure
  typed lis 'sudo countersign ring join --site lis --address lis.example.org --approvers'
  send lis lis.join ada
  order_late 'device add lis.join'
  grep -aq 'key main must consent too' "$typed_log" || fail "no consent was asked: $(cat "$typed_log")"
  await_status '.findings | any(.cause == "change-unfinished")'
  on user@ada 'countersign device add lis.join --wait 0' || [[ $? = [45] ]] || fail "the repeated command"
  await_status '[.findings[] | select(.state != "advice").subject] == ["device lis"]'
  cure=$(jq -r '.findings[].cure[].shell | select(contains("ring join"))' "$work/status.json")
  send ada lis.welcome lis
  typed lis "$cure"
  await_status '.findings | all(.cause | test("resharing|device") | not)'
  stage "a site has joined"
}

# The host gets a new name and a new IP address, and its nodes stop listening at the old one.
move_the_coordinators_site() {
  ip -n fra address add 192.0.2.200/24 dev eth0
  echo '192.0.2.200 frankfurt.example.org' >>"$hosts/names"
  order_late 'node address fra frankfurt.example.org'
  until_true 120 on ada 'exec 3<>/dev/tcp/frankfurt.example.org/7443'
  await_status '.findings | any(.cause == "change-unfinished")'
  on user@ada 'countersign node address fra frankfurt.example.org && rm team.connection && countersign member connection'
  send ada team.connection ben cy
  await_status '[.parties[] | select(.host == "frankfurt.example.org").state] | sort == ["unasked", "up", "up", "up"]'
  stage "the coordinator's site has moved"
}

retire_a_site() {
  order_late 'device remove par --threshold 2'
  await_status '.parties | all(.name | startswith("par") | not)'
  host_destroy par
  stage "a site is retired"
}

# The moved device has restarted, which locks a share with unlock = arming.
unlock_and_sign() {
  typed ada 'countersign key unlock main'
  typed ada 'echo changed >changed.txt && countersign sign changed.txt --wait 2m'
  on user@ada "$(openssl_check changed.txt)"
  await_no_fault
}
