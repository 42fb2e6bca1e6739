# shellcheck shell=bash disable=SC2034,SC2154 # The variables are those of sites.sh and sites-cures.sh.
# The steps of checks/troubles.sh, and the following of plans, which checks/lost-sites.sh shares.

# The conditions that hold for a destroyed site.
is_destroyed='its directory.* is lost|a copy of it exists'

plan_has() { { ring_findings >/dev/null && jq -r '.plan[].shell' "$work/status.json" | has_line -F "$1"; } || ! sleep 2; }
# await_plan TEXT: asks status until a command of its plan has the text.
await_plan() { (until_true 120 plan_has "$1") || fail "status says: $(jq -r '(.findings[] | .subject + ": " + .text), .plan[].shell' "$work/status.json")"; }
survives_any_loss() { status | jq -e '[.sites[].outcome] == ["survives", "survives", "survives"]' >/dev/null || ! sleep 2; }

# type_plan CONDITIONS: types the steps of the last status whose condition holds. A simple condition holds if it matches.
type_plan() {
  local steps restore_before=''
  jq -r '.findings[] | "   \(.state): \(.subject): \(.text)"' "$work/status.json"
  mapfile -t steps < <(jq -c --arg holds "$1" '.plan[] |
    select(.condition | . == "" or (split("; or ") | any(split(", and ") | all(test($holds)))))' "$work/status.json")
  [[ ${steps[*]} != *'add --before TIME'* ]] || restore_before=${broken_into:-}
  type_steps ada "${steps[@]}"
}
# follow_plans CONDITIONS [CAUSES]: until status has no fault but those of these causes.
follow_plans() {
  local found since=$SECONDS plans=0
  while found=$(ring_findings | jq -c --arg left "${2:-^$}" 'select(.cause | test($left) | not)') && [ -n "$found" ]; do
    if [ $((SECONDS - since)) -gt 90 ] || ! may_end_by_itself <<<"$found"; then
      [ $((plans += 1)) -le 4 ] || fail "the plans do not end: $found"
      type_plan "$1"
      since=$SECONDS
    fi
    sleep 2
  done
}

# With par stopped, every key needs the shares of both restored devices.
use_restored_shares() {
  local site
  until_true 120 tokens_work
  for site in fra ams; do has_token $site $site && has_token $site-approvers $site; done
  on par 'systemctl stop countersign@par'
  on user@ada 'echo restored >restored'
  approved 'sign restored --key main'
  approved "ca init --key ca --subject 'CN=Example Root' -o root.pem"
  on user@ada "$(openssl_check restored) && openssl verify -check_ss_sig -CAfile root.pem root.pem" >/dev/null || fail "a signature is wrong"
  ship_release restored
  approved 'key limits ca --max-lifetime 1000d --yes'
  quick ada 'countersign ring rehearse --key unwrap-main' >"$typed_log" 2>&1 || true
  for site in fra ams; do has_line "proved  *device  *$site " "$typed_log" || fail "$site proves no share of unwrap-main: $(cat "$typed_log")"; done
  stage "every key works again, under tokens"
}

two_tokens_fail() { [ "$(ring_findings | jq -s 'map(select(.cause == "token-replaced")) | length')" = 2 ] || ! sleep 3; }
suffer_tokens() {
  host_off vault
  lose_token fra
  lose_token ams
  # Without a rehearsal, a device would notice within five minutes.
  ! quick ada 'countersign ring rehearse --key ca' >/dev/null 2>&1 || fail "the rehearsal misses the lost tokens"
  until_true 330 two_tokens_fail
  stage "two tokens are lost, and the store is down"
}
recover_from_tokens() {
  local epochs
  epochs=$(jq -c '[.keys[].epoch]' "$work/status.json")
  type_plan "the token's key is lost"
  follow_plans '^never$' '^backup-store'
  [ "$(status | jq -c '[.keys[].epoch]')" = "$epochs" ] || fail "a refresh has outdated the stored backups while the store was down"
  until_true 120 has_finding backup-store-failing
  use_restored_shares
  host_boot vault
  on par 'systemctl start countersign@par'
  follow_plans '^never$'
  stage "with the store back, the ring is good"
}

# attack_store SITE: uses the site's own key. Only adding files may work.
attack_store() {
  local request newest ssh="ssh $1@vault.example.org"
  stored_at "$1" >"$work/stored"
  newest=$(grep -oE "$1-[0-9a-f]{8}-.*" "$work/stored" | tail -n 1)
  for request in 'rm -- *.backup' 'list; rm -- *.backup' 'cat >.ssh/authorized_keys' "put $newest 2 $(echo x | sha256sum | cut -c1-64)" \
    "prune $newest $(grep -F " $newest" "$work/stored" | cut -c1-64)" 'countersign-store discard --since 2020-01-01 --yes'; do
    ! echo x | on "countersign@$1" "$ssh ${request@Q}" 2>/dev/null || fail "the store has accepted: $request"
  done
  echo x | on "countersign@$1" "$ssh put ${newest%-*-r*}-29990101T000000000Z-r999999.backup 2 $(echo x | sha256sum | cut -c1-64)"
  still_stored "$1" "$work/stored" || fail "$1 has changed its stored files"
}
suffer_ransomware() {
  local site
  # The store's dates have whole seconds.
  sleep 1
  broken_into=$(date -u +%FT%TZ)
  for site in fra ams; do attack_store $site; done
  for site in fra ams; do destroy_site $site; done
  stage "two sites are destroyed, and the store has kept their files"
}
# Succeeds if the plan restores ams, but not par. If par's coordinator was serving, it loses its lease and restarts.
# Meanwhile it does not answer, so the plan has steps for a lost par too, which type_plan would type.
plan_spares_par() {
  plan_has 'backup restore ams ' || return 1
  jq -e 'all(.plan[].shell; contains("backup restore par") | not)' "$work/status.json" || ! sleep 2
}
recover_from_ransomware() {
  await_plan 'backup restore ams '
  until_true 120 plan_spares_par
  type_plan "$is_destroyed"
  await_plan 'node regroup'
  stage "both sites are restored, and their coordinators have no vote"
  type_plan '^never$'
  await_up fra ams par
  stage "a new group serves"
  await_plan 'backup restore confirm'
  type_plan '^never$'
  follow_plans '^never$'
  await_renewed
  until_true 120 survives_any_loss
  use_restored_shares
}
