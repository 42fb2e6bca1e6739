#!/usr/bin/env bash
# Follows docs/setup/coordinators.md: the Ansible role prepares three blank hosts that are far apart, with PostgreSQL under Patroni.
# Then the site with the serving coordinator and the primary database is lost. Needs root, and `mvn -Pdist -DskipTests package`.
export HOSTS_IMAGE=ansible
# shellcheck source=../library/sites.sh
. "$(dirname "$0")/../library/sites.sh"
# shellcheck source=../library/sites-distance.sh
. "$(dirname "$0")/../library/sites-distance.sh"
# Where both pages have a command, the first is followed.
page_read "$root/deploy/docs/setup/coordinators.md"
page_read "$page"

prepare_sites() {
  local site
  install_once ada ben cy dee
  follow CN=database
  follow 'openssl rand'
  follow 'for site in'
  for site in fra ams par; do
    blank_host "$site"
    spare_the_compiler "$site"
    on "$site" 'printf "ANSIBLE_TRANSPORT=local\nLANG=C.UTF-8\n" >>/etc/environment'
    tar -C "$root/deploy/docs/examples/site/ansible" -c . | on "user@$site" 'tar -x && mkdir files'
    on user@ada "tar -c countersign.deb database-ca.pem database.password $site.example.org.*" | on "user@$site" 'tar -x -C files'
  done
  host_far fra ams par ada
  follow ansible-playbook
  follow ansible-playbook par
  has_line 'changed=0 ' "$(output ansible-playbook par)" || fail "a second run of the role changes something"
  until_true 300 is_replicated
  until_true 60 is_listed
  follow patronictl
  stage "the role has made a database of three members"
}

sql_at() { on "postgres@$1" "psql -At countersign -c ${2@Q}"; }
# The databases are asked, because patronictl also calls a member "running" that cannot follow the primary.
primary() {
  local site
  for site in fra ams par; do [ "$(sql_at $site 'SELECT pg_is_in_recovery()' 2>/dev/null)" != f ] || echo $site; done
}
# replica sync|async: the site that streams in this way.
replica() { sql_at "$(primary)" "SELECT split_part(application_name, '.', 1) FROM pg_stat_replication WHERE state = 'streaming' AND sync_state = '$1'" | grep .; }
is_replicated() { { replica sync && replica async; } || ! sleep 3; }
is_listed() { on fra 'patronictl -c /etc/patroni/config.yml list' | has_line 'Sync Standby' || ! sleep 3; }
other_sites() { printf '%s\n' fra ams par | grep -vx -e "$1" -e "${2:-$1}"; }
serving_site() { sql_at "$(primary)" 'SELECT coordinator FROM countersign_lease' | cut -d- -f1; }
serves() { [ "$(serving_site)" = "$1" ]; }
role_at() { on "$1" "journalctl --unit countersign@$1-coordinator" | grep -E 'Starting up|this coordinator (stands by|is now the active one)' | tail -n 1; }
two_stand_by() { [ "$(for site in fra ams par; do role_at $site; done | grep -c 'answers for the ring, at [^ ;]*$')" -eq 2 ] || ! sleep 2; }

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

prepare_sites
open_table '--bits 2048'
follow 'join --site NAME'
close_table
first_signature
stage "three coordinators run"
serve_at "$(primary)"
measure_distance 6
cut_off_serving "$(replica async)" "the serving coordinator"
cut_off_serving "$(primary)" "the serving coordinator and the primary database"
destroy_primary
