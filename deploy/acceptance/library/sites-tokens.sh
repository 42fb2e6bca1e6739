# shellcheck shell=bash disable=SC2034,SC2154 # The variables are those of sites.sh.
# The steps of checks/tokens-at-sites.sh.
site_nodes=/var/lib/countersign/rings/team/nodes

# sign_with_both FILE: main is unlocked after each start, and release by each request's approvals.
sign_with_both() {
  typed ada "echo $1 >$1 && countersign sign $1 --key main && $(openssl_check "$1")"
  sign_with_further_key "$1-release"
}
sign_after_reboot() {
  host_reboot fra ams par
  unlock_main
  sign_with_both rebooted
  stage "the ring signs after a reboot of every site"
}

# search_disk SITE: learns the secrets from copies in memory, which the site's token opens, and searches all that the host has written.
search_disk() {
  local node found secrets=$work/secrets
  on "$1" 'install -d -o countersign /run/opened'
  for node in "$1" "$1-approvers"; do
    on "countersign@$1" "cp -a $site_nodes/$node /run/opened && countersign node protect --off --conf /run/opened/$node/node.conf" >"$work/opened.log" 2>&1 ||
      fail "the token does not open a copy of $node: $(cat "$work/opened.log")"
  done
  mkdir -p "$secrets"
  on "$1" 'tar -C /run/opened -c . && rm -r /run/opened' | tar -C "$secrets" -x
  local search=(/usr/bin/python3 "$root/deploy/acceptance/library/find-secrets.py") files=("$secrets"/*/keys/*.{pem,passphrase})
  [ "$("${search[@]}" "$secrets" "${files[@]}" | wc -l)" -ge ${#files[@]} ] || fail "the search misses plain secrets"
  found=$("${search[@]}" "$hosts/$1/changes" "${files[@]}")
  [ -z "$found" ] || fail "the disk of $1 has plain secrets: $found"
  stage "the disk of $1 has none of the ${#files[@]} secrets of its device and approvers' node"
}

waits_for_token() { on "$1" "journalctl --quiet --unit countersign@$2" | has_line "$2 waits for its token"; }
# The thief has par's whole directory with the PIN, and a token with the same label and PIN. The real device is stopped.
try_stolen_copy() {
  follow '[par] sudo systemctl stop'
  host_new thief template
  install_softhsm thief
  new_token thief par
  on par "tar -C / -c ${site_nodes#/}/par var/lib/countersign/par" | on thief 'tar -C / -x && chown -R countersign: /var/lib/countersign'
  ! try_typed thief 'sudo countersign node protect par --off' || fail "the thief has opened the copy"
  has_line 'token' "$typed_log" || fail "the copy fails for another reason: $(cat "$typed_log")"
  on thief 'systemctl daemon-reload && systemctl start countersign@par'
  until_true 90 waits_for_token thief par
  await_up fra ams
  [ -z "$(ip netns exec thief ss -Htan)" ] || fail "the copy listens or connects"
  host_off thief
  stage "a copy of par's directory opens nothing, and does not join"
}

move_to_spare_token() {
  new_token par spare
  follow 'node protect'
  follow 'systemctl start'
  unlock_main
  begin 'ring rehearse' ada
  finish 'ring rehearse' ada 4
  until_true 120 tokens_work
  follow 'countersign status'
  stage "par has moved to another token"
}

# The devices are restarted, so that no share is left in memory.
wipe_two_tokens() {
  local site
  await_renewed
  for site in fra ams; do
    wipe_token $site $site
    on $site "systemctl --no-block restart countersign@$site"
  done
  for site in fra ams; do until_true 90 waits_for_token $site $site; done
  follow --init-token fra ams
  for site in fra ams; do begin doctor $site; done
  for site in fra ams; do finish doctor $site 1; done
  await_up par
  stage "two tokens are wiped"
}
restore_onto_new_tokens() {
  local site person
  values[TICKETS]=''
  for site in fra ams; do begin --replace $site; done
  for site in fra ams; do
    finish --replace $site 4
    send $site restore.request ben cy
    follow 'backup release'
    for person in ben cy; do
      send $person $person.piece $site
      on user@$person "rm $person.piece"
    done
    begin --replace $site '--piece ben.piece --piece cy.piece'
  done
  for site in fra ams; do
    finish --replace $site 4
    values[TICKETS]+=" $(await --replace $site 'backup restore confirm \K.*')"
  done
}
# Without par, only the restored devices can sign.
confirm_and_sign() {
  await_up fra ams par
  change 'restore confirm'
  until_true 120 tokens_work
  await_renewed
  search_disk ams
  unlock_main
  host_off par
  sign_with_both restored
  ship_release restored
  stage "backups have brought every key back, under new tokens"
}
