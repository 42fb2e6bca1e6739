#!/usr/bin/env bash
# Follows docs/setup/three-sites.md with the Debian package, each site and person on a host of their own, and disturbs the ring.
# The short form installs the package once and copies that host, makes 2048-bit keys, and ends after the reboot.
# FULL=1 installs on every host, keeps all defaults, puts the sites far apart, and follows the whole page.
# Needs root, and `mvn -Pdist -DskipTests package`.
# shellcheck source=sites.sh
. "$(dirname "$0")/sites.sh"
# shellcheck source=sites-distance.sh
. "$(dirname "$0")/sites-distance.sh"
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
  stage "the ring runs"
}

check_count() {
  local count
  await_up fra ams par
  follow 'countersign status'
  count=$(count_until approve)
  [ "$count" -le 20 ] || fail "$count commands to the first signature"
  grep -q "It takes $count commands" "$page" || fail "the page does not say that it takes $count commands"
  stage "$count commands gave a signature that two people approved and openssl accepts"
}

units() {
  local unit
  for unit in countersign@fra countersign-serve@acme; do
    on fra "systemd-analyze security --threshold=30 $unit" | tail -n 1 | sed 's/^/   /' || fail "$unit is rated worse than 3.0"
  done
  # shellcheck disable=SC2016 # For the host.
  on fra 'grep -q "^VmLck:.*[1-9]" /proc/$(systemctl show --property MainPID --value countersign@fra)/status' || fail "the device has locked no memory"
}
active_units() { on "$1" "systemctl list-units --state active --plain --no-legend 'countersign*'" | wc -l; }

# In the long form the coordinator's host boots alone: no unit may wait for another site.
reboot_fra() {
  ask across-a-reboot
  [ "${FULL:-}" != 1 ] || host_cut fra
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

back_up() {
  change 'countersign backup fra'
  follow 'backup seal'
  stage "backed up"
}

# Makes the next release of this build in $work/new: a higher version, other names of jars, and other contents.
repack() {
  local installed=$work/package/usr/lib/countersign jar version
  mkdir "$work/new"
  dpkg-deb --raw-extract "$root/deploy/target/countersign.deb" "$work/package"
  version=$(dpkg-deb --field "$root/deploy/target/countersign.deb" Version | tr '~' -)
  for jar in "$installed"/{lib,tools}/*-"$version".jar; do mv "$jar" "${jar%"$version".jar}99.0.0.jar"; done
  jar --update --file "$installed/lib/protocol-99.0.0.jar" -C "$root" LICENSE
  sed -i 's/^Version: .*/Version: 99.0.0/' "$work/package/DEBIAN/control"
  rm -f "$work/package/DEBIAN/md5sums"
  dpkg-deb -Znone --build "$work/package" "$work/new/countersign.deb" >/dev/null
  tar -C "$installed/.." -c countersign | gzip -1 >"$work/new/countersign-99.0.0.tar.gz"
}
bring_release() { cp -r "$work/new" "$(host_path "$1" /home/user)"; }

# Asks, approves and verifies until told to stop.
keep_signing() {
  local count=0
  until [ -e "$work/stop" ]; do
    count=$((count + 1))
    ask "during-upgrade-$count"
    complete "during-upgrade-$count"
    echo "$count" >"$work/signed"
    sleep 30
  done
}
upgrade() {
  local host signing before
  repack
  for host in $(places_of '[fra ams par ada'); do bring_release "$host"; done
  change 'ring software new/'
  keep_signing &
  signing=$!
  for host in $(places_of '] sudo systemctl restart'); do
    follow 'fra] sudo apt install ./new' "$host"
    await 'fra] sudo apt install ./new' "$host" 'nodes still run the former build' >/dev/null
    # The nodes go on although their jars are gone.
    ask "across-restart-$host"
    before=$(on "$host" "journalctl -u 'countersign@*'")
    ! has_line -E 'NoClassDefFound|NoSuchFile|ZipException' <<<"$before" || fail "a node of $host missed its jars: $before"
    follow 'systemctl restart' "$host"
    await_up fra ams par
    complete "across-restart-$host"
  done
  touch "$work/stop"
  wait "$signing" || fail "signing during the upgrade"
  follow 'dee] sudo apt install ./new'
  change 'ring software --finish'
  ask after-upgrade
  complete after-upgrade
  stage "upgraded site by site, beside $(cat "$work/signed") further signatures"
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

replace_par() {
  ask across-a-loss
  time_loss par host_destroy par
  complete across-a-loss
  ask across-a-replacement
  blank_host lis
  host_far lis
  bring_release lis
  follow '[lis] sudo apt install'
  follow 'join --site lis'
  send lis lis.join ada
  begin 'device replace' ada
  values[REQUEST]=$(request_of 'device replace')
  two_approve
  values[FINGERPRINT]=$(await 'device replace' ada '--fingerprint \K[0-9a-f]{64}')
  send ada lis.welcome lis
  follow 'join lis.welcome'
  finish 'device replace' ada
  await_up fra ams lis
  # Now only the new site's share and heartbeats can make it work.
  host_cut ams
  approve across-a-replacement ben
  complete across-a-replacement
  host_mend ams
  on user@ada 'countersign key public main | cmp - main.pem' || fail "the public key has changed"
  stage "a destroyed site is replaced, and the public key stays"
}

if [ "${FULL:-}" = 1 ]; then
  install_everywhere
  host_far fra ams par ada
  ceremony
else
  install_once fra ams par ada ben cy dee
  ceremony '--bits 2048'
fi
first_signature
check_count
units
[ "${FULL:-}" != 1 ] || measure_distance 3
reboot_fra
if [ "${FULL:-}" = 1 ]; then
  back_up
  upgrade
  cut_off
  replace_par
  require_followed
else
  require_followed 'countersign status'
fi
remove_package fra
stage "removal stops the units and keeps the nodes' files"
