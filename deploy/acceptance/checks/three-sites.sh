#!/usr/bin/env bash
# Makes the ring of library/plain-ring.md, and follows upgrading.md, backups.md, recovery.md and devices.md with the Debian package, each site and
# person on a host of their own, and disturbs the ring.
# It installs the package once and copies that host, keeps its class data across the upgrade, and makes 2048-bit keys.
# FULL=1 installs on every host, keeps all defaults, puts the sites far apart, cuts one off, and keeps requests open across each change.
# `three-sites.sh short` ends after the first signature and one long cut.
# `three-sites.sh --no-dealer [short]` does the same with a ring that has no dealer.
# `three-sites.sh distance` ends after it has timed signatures with the sites side by side and far apart.
# Needs root, and `mvn -Pdist -DskipTests package`.
# shellcheck source=../library/sites.sh
. "$(dirname "$0")/../library/sites.sh"
# shellcheck source=../library/sites-backups.sh
. "$(dirname "$0")/../library/sites-backups.sh"
# shellcheck source=../library/sites-distance.sh
. "$(dirname "$0")/../library/sites-distance.sh"
# shellcheck source=../library/sites-guides.sh
. "$(dirname "$0")/../library/sites-guides.sh"
# shellcheck source=../library/sites-outages.sh
. "$(dirname "$0")/../library/sites-outages.sh"
if [ "${1:-}" = --no-dealer ]; then
  export NO_DEALER=1
  shift
fi
page_read "$page"

install_everywhere() {
  local host
  for host in $(places_of 'apt install'); do
    blank_host "$host"
    cp "$root/deploy/target/countersign.deb" "$(host_path "$host" /home/user)"
  done
  follow 'apt install'
}

ceremony() {
  local host line
  open_table "$@"
  host_block par udp 7101 fra
  for host in fra ams par; do begin 'join --site NAME' "$host"; done
  for host in fra par; do
    ends 'join --site NAME' "$host" 2
    [ -z "$(on "$host" 'find /var/lib/countersign -type f')" ] || fail "$host has files after a failed check"
  done
  while IFS= read -r line; do
    printed "$line" "$(output 'join --site NAME' par)" || fail "the blocked port is not reported as: $line"
  done < <(awk '/^```/ { inside = ($0 == "```text"); next } inside' "$page")
  stage "a blocked port is reported before any key is made"

  host_mend par
  follow 'join --site NAME' fra par
  finish 'join --site NAME' ams
  close_table
  on user@ada 'countersign ring ceremony verify .countersign/ceremonies/team-*/transcript' >"$work/proven" || fail "the transcript does not verify"
  has_dealer || [ "$(grep -c 'had no dealer' "$work/proven")" -eq 2 ] || fail "a key had a dealer: $(cat "$work/proven")"
  stage "the ring runs"
}

check_status() {
  await_up fra ams par
  follow 'countersign status'
  stage "two people have approved a signature that openssl accepts"
}

units() {
  local unit
  for unit in countersign@fra countersign-serve@acme; do
    on fra "systemd-analyze security --threshold=30 $unit" | tail -n 1 | sed 's/^/   /' || fail "$unit is rated worse than 3.0"
  done
  # shellcheck disable=SC2016 # For the host.
  on fra 'grep -q "^VmLck:.*[1-9]" /proc/$(systemctl show --property MainPID --value countersign@fra)/status' || fail "the device has locked no memory"
  until_true 120 on fra 'countersign doctor'
  on fra 'systemctl disable countersign@fra-pulse' 2>/dev/null
  on fra '! countersign doctor >found && grep -q "enable --now countersign@fra-pulse" found' || fail "doctor misses a disabled unit"
  on fra 'systemctl enable --now countersign@fra-pulse' 2>/dev/null
}
active_units() { on "$1" "systemctl list-units --state active --plain --no-legend 'countersign*'" | wc -l; }

# In the long form the coordinator's host boots alone: no unit may wait for another site.
reboot_fra() {
  ask across-a-reboot
  ! is_full || host_cut fra
  host_reboot fra
  [ "$(active_units fra)" -eq 3 ] || fail "after its boot, fra runs: $(on fra "systemctl list-units 'countersign*'")"
  on fra 'exec 3<>/dev/tcp/fra.example.org/7443' || fail "the coordinator is ready, and does not listen"
  host_mend fra
  complete across-a-reboot
  await_up fra ams par
  stage "a request outlasts a reboot of the coordinator's host"
}

remove_package() {
  on "$1" 'apt-get remove --yes countersign' >/dev/null 2>&1
  [ "$(active_units "$1")" -eq 0 ] || fail "removal leaves the units running"
  on "$1" "test -f /var/lib/countersign/$1/node.conf" || fail "removal deletes the nodes"
}

cut_off() {
  ask while-cut-off
  time_loss ams host_cut ams
  complete while-cut-off
  until_true 300 on ams 'journalctl -u countersign@ams --since -5min | grep -i "is disarm"'
  all_up fra par || fail "without ams: $(status)"
  host_mend ams
  await_up fra ams par
  stage "two sites sign while the third is cut off, which disarms and returns by itself"
}

if is_full; then
  install_everywhere
  host_far fra ams par ada
  ceremony
else
  install_once fra ams par ada ben cy dee
  ceremony '--bits 2048'
fi
if [ "${1:-}" = distance ]; then
  await_up fra ams par
  measure_signature 3
  exit
fi
first_signature
check_status
if [ "${1:-}" = short ]; then
  cut_past_removal
  exit
fi
units
! is_full || measure_distance 3
reboot_fra
upgrade
! is_full || cut_off
back_up_and_restore
replace_a_device
require_followed
remove_package fra
stage "removal stops the units and keeps the nodes' files"
