# shellcheck shell=bash disable=SC2034,SC2154 # The variables are those of sites.sh.
# Follows guides on the ring of plain-ring.md. The later ones install the release that 'upgrade' has made.
is_full() { [ "${FULL:-}" = 1 ]; }

# The guides show the recommended ring. This one has no tokens, and the key main in place of packages and code.
page_variant() {
  sed -E -e 's/ +--token \S+ --token-pin-file \S+//' -e 's/packages, code/main/; s/^key packages /key main /' \
    -e '/^ +code +document /d; s/^( +)packages( +document )/\1main\2/; s/(admin key|document) +Ed25519/\1 RSA-.../' | key_variant
}

# Makes the next release of this build in $work/new: a higher version, and one more jar.
# In the long form its jars have other names. In the short form they stay, so the former class data fits, and the package brings it.
repack() {
  local installed=$work/package/usr/lib/countersign jar version
  mkdir "$work/new"
  dpkg-deb --raw-extract "$root/deploy/target/countersign.deb" "$work/package"
  jar --create --file "$installed/lib/zz-next.jar" -C "$root" LICENSE
  if is_full; then
    version=$(dpkg-deb --field "$root/deploy/target/countersign.deb" Version | tr '~' -)
    for jar in "$installed"/{lib,tools}/*-"$version".jar; do mv "$jar" "${jar%"$version".jar}99.0.0.jar"; done
  fi
  tar -C "$installed/.." -c countersign | gzip -1 >"$work/new/countersign-99.0.0.tar.gz"
  if ! is_full; then
    cp "$(host_path fra /usr/lib/countersign/countersign.jsa)" "$installed"
    sed -i '/rm -f .*countersign.jsa$/d' "$work/package/DEBIAN/postinst"
  fi
  sed -i 's/^Version: .*/Version: 99.0.0/' "$work/package/DEBIAN/control"
  rm -f "$work/package/DEBIAN/md5sums"
  dpkg-deb -Znone --build "$work/package" "$work/new/countersign.deb" >/dev/null
}
# new_site HOST: a host without nodes installs the release that the ring runs.
new_site() {
  if is_full; then
    blank_host "$1"
    host_far "$1"
  else
    host_new "$1" template
  fi
  cp "$work/new/countersign.deb" "$(host_path "$1" /home/user)"
  follow 'apt install' "$1"
}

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
upgrade_site() {
  local journal
  follow 'fra] sudo apt install' "$1"
  await 'fra] sudo apt install' "$1" 'nodes still run the former build' >/dev/null
  follow 'node software' "$1"
  has_line "$2" "$(output 'node software' "$1")" || fail "$1 has installed another build than the ring approved"
  ! has_line WARNING "$(output 'fra] sudo apt install' "$1")" || fail "the package objects to restarting $1"
  on "$1" "cd /proc/\$(systemctl show -P MainPID countersign@$1) && test ! -e root/usr/lib/countersign/lib/zz-next.jar" || fail "the running device of $1 sees the new jars"
  ! is_full || ask "across-restart-$1"
  journal=$(on "$1" "journalctl -u 'countersign@*'")
  ! has_line -E 'NoClassDefFound|NoSuchFile|ZipException' <<<"$journal" || fail "a node of $1 missed its jars: $journal"
  follow 'systemctl restart' "$1"
  await_up fra ams par
  follow 'countersign status'
  ! is_full || complete "across-restart-$1"
}
upgrade() {
  local host signing build
  page_turn "$operate/upgrading.md"
  repack
  for host in fra ams par ada ben cy dee; do cp -r "$work/new" "$(host_path "$host" /home/user)"; done
  follow '--show new/'
  build=$(await '--show new/' ben '^build \K[0-9a-f]{64}')
  change 'ring software new/'
  has_line "$build" "$(output approve ben)" || fail "an approver is not shown the build's hash"
  if is_full; then
    keep_signing &
    signing=$!
  fi
  for host in $(places_of 'systemctl restart'); do upgrade_site "$host" "$build"; done
  if is_full; then
    touch "$work/stop"
    wait "$signing" || fail "signing during the upgrade"
    say "$(cat "$work/signed") further signatures were made meanwhile"
  fi
  follow 'dee] sudo apt install'
  change 'ring software --finish'
  follow '[ada] countersign ring software --show'
  test_signature upgraded.txt
  stage "upgraded site by site"
}

back_up_and_restore() {
  page_turn <(cat "$operate"/{backups,recovery}.md)
  open_vault
  start_renewal
  lose_and_restore fra
  confirm_restore
  check_restore
}

is_down() { [ "$(status | jq -r --arg name "$1" '.devices[] | select(.name == $name).state')" = down ] || ! sleep 3; }
replace_a_device() {
  page_turn "$root/deploy/docs/administer/devices.md"
  if is_full; then
    ask across-a-loss
    time_loss par host_destroy par
    complete across-a-loss
    ask across-a-replacement
  else
    host_destroy par
  fi
  new_site lis
  follow 'join --site lis'
  send lis lis.join ada
  until_true 120 is_down par
  begin doctor ada
  finish doctor ada 2
  begin 'device replace' ada
  values[REQUEST]=$(request_of 'device replace')
  follow 'countersign approve'
  values[FINGERPRINT]=$(await 'device replace' ada '--fingerprint \K[0-9a-f]{64}')
  send ada lis.welcome lis
  follow 'join lis.welcome'
  finish 'device replace' ada
  await_up fra ams lis
  follow 'countersign status'
  on user@ada 'countersign key public main | cmp - main.pem' || fail "the public key has changed"
  # Now only the new site's share and heartbeats can make it work.
  host_cut ams
  test_signature replaced.txt
  if is_full; then
    approve across-a-replacement ben
    complete across-a-replacement
  fi
  host_mend ams
  stage "a destroyed site is replaced, and the public key stays"
}
