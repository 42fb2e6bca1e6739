#!/usr/bin/env bash
# The combined ring loses each site in turn, and the team types only what the product prints. Fra is destroyed, a release is signed,
# and fra is restored on a new host. The same then happens to ams. Last, par is taken as stolen and shut out, and a release is signed.
# People and CI keep the committed connection file until that theft.
# Needs root, and `mvn -Pdist -DskipTests package`.
# shellcheck disable=SC2154 # The libraries set the variables.
# shellcheck source=../library/sites.sh
. "$(dirname "$0")/../library/sites.sh"
for part in combined cures mishaps troubles stolen-host; do
  # shellcheck source=/dev/null
  . "$(dirname "$0")/../library/sites-$part.sh"
done
clients=(ben cy dee runner)

use_committed_connection() {
  local host
  on user@ada 'cat to-commit/ring.connection' >"$work/committed"
  for host in "${clients[@]}"; do on "user@$host" 'cat >team.connection' <"$work/committed"; done
}
require_committed_connection() {
  local host
  for host in "${clients[@]}"; do on "user@$host" 'cmp - team.connection' <"$work/committed" || fail "the connection file of $host has changed"; done
}

# stores_coordinator SITE RECORD: the site's account has a backup of its coordinator at that record.
stores_coordinator() { stored_at "$1" | has_line -E " $1-coordinator-.*-r0*$2\.backup\$" || ! sleep 2; }
# renew_without SITE: a change of the ring makes the others renew. It also leaves the lost site's backups a record behind.
renew_without() {
  local site record
  approved "key limits ca --max-lifetime $((1000 + SECONDS))d --yes"
  record=$(status | jq .record)
  for site in fra ams par; do [ $site = "$1" ] || until_true 120 stores_coordinator $site "$record"; done
}

# Makes the lost disk's shares useless. Status advises `key refresh` only once the backups renew again.
devalue_lost_shares() {
  await_plan 'key refresh'
  type_plan '^never$'
  follow_plans '^never$'
  ! has_finding shares-exposed || fail "the shares on the lost disk still count"
}

lose_and_restore_site() {
  host_destroy "$1"
  ship_release "without $1"
  stage "$1 is destroyed, and a release is signed"
  renew_without "$1"
  # Until the site's heartbeats are missed, status takes the silence for a failed token.
  await_plan "backup restore $1 $1-pulse"
  ! survives_any_loss || fail "status says that the ring would survive another loss"
  stage "the other sites renew their backups"

  prepare_new_host "$1"
  type_plan "$is_destroyed"
  stage "$1 is restored on a new host"
  follow_plans '^never$'
  devalue_lost_shares
  await_renewed
  until_true 120 survives_any_loss
  has_token "$1" "$1"
  # Status calls a backup current while it still restores its node, so the one of the last record may be on its way.
  until_true 120 stores_coordinator "$1" "$(status | jq .record)"
  stage "status is good, and the ring would survive the loss of any site"
}

start_combined_ring
use_committed_connection
await_renewed
until_true 300 survives_any_loss
ring_findings >/dev/null
lose_and_restore_site fra
lose_and_restore_site ams
require_committed_connection
steal_and_cure par
