# shellcheck shell=bash disable=SC2034,SC2154 # The variables are those of sites.sh.
# A thief at one site of the combined ring, and the cure of theft.md. Needs sites-{combined,cures,mishaps,troubles}.sh.
thief_home=/opt/thief
forged_token=countersign_$(printf 'x%.0s' {1..43})

# thief ACTION...: runs the test program StolenCoordinator with the keys of the stolen coordinator.
thief() {
  on "countersign@$stolen" "java -XX:+UseSerialGC ${quick_jit[*]} -Dcountersign.log=WARN -Dcountersign.log.form=text \
    -cp '/usr/lib/countersign/lib/*:$thief_home' io.countersign.coordinator.internal.replication.StolenCoordinator \
    /var/lib/countersign/$stolen-coordinator/node.conf $*" >"$work/thief.log" 2>&1
}
install_thief() {
  local there
  there=$(host_path "$stolen" $thief_home)
  mkdir -p "$there"
  (cd "$root/deploy/target/test-classes" && cp --parents io/countersign/coordinator/internal/{replication/StolenCoordinator,token/ForgedToken}*.class "$there")
  chmod -R a+rX "$there"
}

# token_gets STATUS: an honest coordinator answers so to the forged token.
token_gets() {
  local site
  for site in "${honest[@]}"; do
    nsenter --target "$(host_init ada)" --net curl --silent --insecure --noproxy '*' --max-time 5 --output /dev/null --write-out '%{http_code}\n' \
      --header "Authorization: Bearer $forged_token" "https://$(host_address "$site"):7443/v1/status" || true
  done | has_line -x "$1" || ! sleep 1
}

# The team uses access tokens, as for monitoring. It has signed release.txt, and asked for held.txt.
work_before_theft() {
  local site restarts=()
  on user@ada 'echo release >release.txt && echo held >held.txt'
  approved 'sign release.txt --key main'
  quick ada 'countersign sign held.txt --key main --wait 0' >"$typed_log" 2>&1 || [ $? -eq 4 ]
  grep -oP -m 1 'request \K[0-9a-f]{64}' "$typed_log" | tee -a "$work/approved" >"$work/held.id"
  for site in "${honest[@]}"; do
    on "$site" "echo 'coordinator.tokens = on' >>/var/lib/countersign/$site-coordinator/node.conf && systemctl restart countersign@$site-coordinator" &
    restarts+=("$!")
  done
  for site in "${restarts[@]}"; do wait "$site"; done
}

# The thief's standby deposes the serving coordinator twice. Its device keeps running.
steal_site() {
  install_thief
  on "$stolen" "systemctl stop countersign@$stolen-coordinator"
  until_true 120 token_gets 401
  thief forge "$forged_token" || fail "the thief cannot forge: $(tail -n 15 "$work/thief.log")"
  until_true 120 token_gets 200
  stage "the thief has taken over, and an honest coordinator accepts the forged token"
  thief spoil || fail "the thief cannot write: $(tail -n 15 "$work/thief.log")"
  stage "the thief has committed an event that cannot be read"
}

shut_out_stolen_site() {
  follow 'pause --device'
  follow 'sudo countersign member shut-out'
  follow '] countersign member shut-out'
  follow 'node regroup'
  until_true 120 token_gets 401
  await_up "${honest[@]}"
  stage "a new group serves, and refuses the forged token"

  ! thief forge "$forged_token" || fail "the thief still reaches the coordinators"
  has_line 'no coordinator answers' "$work/thief.log" || fail "the thief has failed for another reason: $(tail -n 15 "$work/thief.log")"
  on "$stolen" "systemctl is-active --quiet countersign@$stolen" || fail "the stolen device does not run, so its absence proves nothing"
  ring_findings | has_line site-shut-out || fail "status does not show that $stolen is shut out"
  ! jq -r '.plan[].shell' "$work/status.json" | has_line 'backup restore' || fail "status advises restoring a stolen site"
  jq -r '.plan[].shell' "$work/status.json" | has_line -- "--lost $stolen .*--token" || fail "status does not advise a new host with a token"
  host_findings "${honest[0]}" | has_line site-shut-out || fail "doctor does not show that $stolen is shut out"
  ! approve_as ben "$(<"$work/held.id")" || fail "a request has outlived the former group"
  token_gets 401 || fail "the forged token is not refused"
  stage "the thief is refused"
}

list_without_stolen_site() {
  local site listed
  follow 'sudo tar'
  for site in "${honest[@]}"; do send "$site" "$site.tar" ada; done
  follow 'tar -xf'
  listed=$(output 'audit signatures' ada)
  if on "${honest[0]}" "test -e /var/lib/countersign/${honest[0]}/restored"; then
    begin 'audit signatures' ada
    ends 'audit signatures' ada 12
    followed["$(index_of 'audit signatures') ada"]=yes
    has_line 'restored from a backup' "$listed" || fail "the list does not name the gap in a restored log"
  else
    follow 'audit signatures'
  fi
  has_line "$(on user@ada 'sha256sum <release.txt' | cut -c1-64)" "$listed" || fail "the list lacks the hash of the signed file"
  stage "the signatures are listed without $stolen"
}

replace_stolen_host() {
  follow $'member connection\n'
  ! on user@ada 'cat team.connection' | has_line "$stolen" || fail "the approvers' file leads to the thief"
  send ada team.connection ben cy
  destroy_site "$stolen"
  follow $'node welcome\n'
  values[FINGERPRINT]=$(await $'node welcome\n' ada '[0-9a-f]{64}')
  send ada team.welcome "$stolen"
  follow --lost
  values[WORDS]=$(words_in "$(output --lost "$stolen")")
  send "$stolen" "$stolen.rebuild" ada
  change 'node replace'
  has_line 'commit it' "$(output 'node replace' ada)" || fail "node replace does not lead on to the connection file"
  follow 'node welcome --output'
  send ada team.welcome "$stolen"
  follow $'ring rebuild team.welcome\n'
  stage "$stolen is replaced"
}

resume_and_sign() {
  follow 'member connection --output'
  send ada team.connection ben cy dee runner
  on user@ada 'cp team.connection to-commit/ring.connection'
  follow 'key public'
  follow 'resume --device'
  follow_plans '^never$'
  ship_release 'after the theft'
  until_true 120 survives_any_loss
  has_token "${stolen}2" "$stolen"
  status >"$work/status.json"
  jq -e '.keys | all(.epoch > 0)' "$work/status.json" >/dev/null || fail "a stolen share is still of use"
  jq -e --arg new "${stolen}2" '.copies | any(.party == $new and .state == "current")' "$work/status.json" >/dev/null || fail "the new device has no backup"
  stage "a release is signed and verified, with new shares, three coordinators and a new connection file"
}

# steal_and_cure SITE [COMMAND]: begins on a healthy combined ring, and ends with a verified release. The command runs before the host is replaced.
steal_and_cure() {
  local stolen=$1 honest
  page_close
  page_read <(sed -n "/^## A site's host is stolen/,/^## /p" "$operate/theft.md" | sed -E "s/\bpar\b/STOLEN/g; s/\b$stolen\b/par/g; s/STOLEN/$stolen/g")
  read -ra honest <<<"$(places_of 'pause --device')"
  work_before_theft
  steal_site
  shut_out_stolen_site
  list_without_stolen_site
  "${2:-:}"
  replace_stolen_host
  resume_and_sign
  require_followed
  page_close
}
