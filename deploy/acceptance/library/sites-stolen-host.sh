# shellcheck shell=bash disable=SC2034,SC2154 # The variables are those of sites.sh.
# The steps of checks/stolen-coordinator.sh.

other_sites_stop() {
  on user@ada 'echo release >release.txt && echo held >held.txt'
  approved 'sign release.txt --key main'
  quick ada 'countersign sign held.txt --key main --wait 0' >"$typed_log" 2>&1 || [ $? -eq 4 ]
  follow 'pause --device'
  approve_printed
  ! quick ada 'countersign sign held.txt --key main --wait 5s' >"$typed_log" 2>&1 || fail "fra has signed with a paused site"
  stage "ams and par have stopped signing"
}

list_without_fra() {
  local site listed
  on fra 'systemctl stop countersign@fra-coordinator'
  follow 'sudo tar'
  for site in ams par; do send $site $site.tar ada; done
  follow 'tar -xf'
  follow 'audit signatures'
  listed=$(output 'audit signatures' ada)
  has_line "$(on user@ada 'sha256sum <release.txt' | cut -c1-64)" "$listed" || fail "the list lacks the hash of the signed file"
  ! has_line held.txt "$listed" || fail "a paused device has used its share"
  stage "the signatures are listed without fra"
}

replace_stolen_host() {
  destroy_site fra
  follow 'node welcome'
  values[FINGERPRINT]=$(await 'node welcome' ada '[0-9a-f]{64}')
  send ada team.welcome fra ams par
  follow --lost
  values[WORDS]=$(words_in "$(output --lost fra)")
  send fra fra-coordinator.rebuild ams par ada
  follow 'node install'
  begin 'node replace' ada
  values[REQUEST]=$(request_of 'node replace')
  send ada team.connection ben cy dee runner
  follow 'countersign approve'
  finish 'node replace' ada
  follow $'ring rebuild team.welcome\n'
  stage "fra is replaced"
}

resume_and_sign() {
  follow 'resume --device'
  follow_plans '^never$'
  test_signature advisory.txt
  ship_release replaced
  has_token fra2 fra
  status | jq -e '.keys | all(.epoch > 0)' >/dev/null || fail "a stolen share is still of use"
  status | jq -e '.copies | any(.party == "fra2" and .state == "current")' >/dev/null || fail "the new device has no backup"
  stage "the team signs again, with new shares, a token and backups"
}
