#!/usr/bin/env bash
# Follows docs/reference/postgresql.md: the Ansible role prepares three blank hosts that are far apart, with PostgreSQL under Patroni.
# Then the site with the serving coordinator and the primary database is lost. Needs root, and `mvn -Pdist -DskipTests package`.
export HOSTS_IMAGE=ansible
# shellcheck source=../library/sites.sh
. "$(dirname "$0")/../library/sites.sh"
# shellcheck source=../library/sites-distance.sh
. "$(dirname "$0")/../library/sites-distance.sh"
# shellcheck source=../library/sites-database.sh
. "$(dirname "$0")/../library/sites-database.sh"
# Where both pages have a command, the first is followed.
page_read "$root/deploy/docs/reference/postgresql.md"
page_read "$page"

# serve_at SITE: the serving coordinator restarts while the third is frozen, so that this one takes over.
serve_at() {
  local former third
  former=$(serving_site)
  [ "$former" != "$1" ] || return 0
  third=$(other_sites "$1" "$former")
  on "$third" "systemctl kill --signal STOP countersign@$third-coordinator"
  on "$former" "systemctl --no-block restart countersign@$former-coordinator"
  until_true 60 serves "$1"
  on "$third" "systemctl kill --signal CONT countersign@$third-coordinator"
  until_true 300 two_stand_by
}

# cut_off_serving SITE WHAT: the site is cut off while its coordinator serves, and returns by itself.
cut_off_serving() {
  serve_at "$1"
  ask "without-$1"
  time_loss "$2" host_cut "$1"
  complete "without-$1"
  host_mend "$1"
  await_up fra ams par
  until_true 300 two_stand_by
  until_true 300 is_replicated
  [ "$(primary)" != "$1" ] || fail "$1 has returned as the primary database, so what was written without it is lost"
  stage "the ring signed without $1, which is back"
}

destroy_primary() {
  local doomed
  doomed=$(primary)
  serve_at "$doomed"
  ask across-a-loss
  time_loss "the serving coordinator and the primary database, for good" host_destroy "$doomed"
  complete across-a-loss
  on user@ada 'countersign key public main | cmp - main.pem' || fail "the public key has changed"
  stage "no accepted request is lost with $doomed, and the public key stays"
}

blank_sites
host_far fra ams par ada
make_database
follow ansible-playbook par
has_line 'changed=0 ' "$(output ansible-playbook par)" || fail "a second run of the role changes something"
open_table '--bits 2048'
follow 'join --site NAME'
close_table
first_signature
stage "three coordinators run"
serve_at "$(primary)"
measure_distance 7
cut_off_serving "$(replica async)" "the serving coordinator"
cut_off_serving "$(primary)" "the serving coordinator and the primary database"
destroy_primary
