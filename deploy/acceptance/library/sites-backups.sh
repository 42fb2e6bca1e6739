# shellcheck shell=bash disable=SC2154 # sites.sh sets the variables.
# The steps of backups.md, and the restore of recovery.md. The host vault stores the backups, in one append-only account for each site.

# The hosts reach no mirror, so they get this machine's OpenSSH, with the libraries that they lack.
install_ssh() {
  local programs file
  mapfile -t programs < <(dpkg -L openssh-client openssh-server | grep -E '^/usr/(s?bin|lib/openssh)/(ssh|ssh-keygen|sshd(-.*)?)$')
  for file in "${programs[@]}" $(ldd "${programs[@]}" | awk '$2 == "=>" { print $3 }' | sort -u); do
    [ -e "$(host_path "$1" "$file")" ] || install -D "$file" "$(host_path "$1" "$file")"
  done
}
# The default key exchange would cost more than the backups.
start_vault_sshd() {
  install_ssh vault
  on vault 'mkdir -p /etc/ssh && useradd --system sshd && ssh-keygen -q -t ed25519 -N "" -f /etc/ssh/ssh_host_ed25519_key'
  on vault 'cat >/etc/systemd/system/sshd.service && systemctl --quiet enable --now sshd' <<'END'
[Service]
RuntimeDirectory=sshd
ExecStart=/usr/sbin/sshd -De -f /dev/null -h /etc/ssh/ssh_host_ed25519_key -o KexAlgorithms=ecdh-sha2-nistp256
[Install]
WantedBy=multi-user.target
END
}
# Prepares the store by hand, on a host that has only the script.
open_vault() {
  local site
  host_new vault
  start_vault_sshd
  dpkg-deb --fsys-tarfile "$root/deploy/target/countersign.deb" | tar -xO ./usr/lib/countersign/bin/countersign-store |
    on vault 'install /dev/stdin /usr/local/bin/countersign-store'
  for site in fra ams par; do
    on vault "useradd --create-home --password '*' $site"
    admit "$site"
  done
}
# admit SITE: its operator makes a key, and the store's owner admits that with the guide's options.
admit() {
  install_ssh "$1"
  on "countersign@$1" 'mkdir -m 700 .ssh && ssh-keygen -q -t ed25519 -N "" -f .ssh/id_ed25519 && cat .ssh/id_ed25519.pub' |
    sed "s/^/$(grep -o -m 1 'restrict,command="[^"]*"' "$operate/backups.md") /" |
    on "$1@vault" 'mkdir -p .ssh && cat >.ssh/authorized_keys'
  echo "vault.example.org $(on vault 'cat /etc/ssh/*key.pub')" | on "countersign@$1" 'cat >.ssh/known_hosts'
}

# Prints the parties whose backups status does not call current.
lagging() { status | jq -r '[.copies[] | select(.state != "current").party] | "[" + join(" ") + "]"'; }
lagging_are() { [ "$(lagging)" = "[$*]" ] || ! sleep 3; }
await_renewed() { until_true 200 lagging_are; }
# stored_at SITE: prints the hash and name of each file in its account.
stored_at() { on "$1@vault" 'sha256sum -- *.backup'; }
# still_stored SITE FILE: the account has all that stored_at wrote to the file.
still_stored() { on "$1@vault" 'sha256sum --quiet --check' <"$2"; }

start_renewal() {
  change 'countersign backup --all'
  status | has_line 'has been confirmed on another host' || fail "status misses that no site renews its backups"
  follow 'backup seal'
  await_renewed
  stage "every site renews its backups"
}

lose_and_restore() {
  local site person
  for site; do host_destroy "$site"; done
  follow 'node welcome'
  values[FINGERPRINT]=$(await 'node welcome' ada '[0-9a-f]{64}')
  values[TICKETS]=''
  for site; do
    new_site "$site"
    admit "$site"
    send ada team.welcome "$site"
    begin 'backup restore --via' "$site"
    finish 'backup restore --via' "$site" 4
    send "$site" restore.request ben cy
    follow 'backup release'
    for person in ben cy; do
      send "$person" "$person.piece" "$site"
      on "user@$person" "rm $person.piece"
    done
    begin --piece "$site"
    finish --piece "$site" 4
    values[TICKETS]+=" $(await --piece "$site" 'backup restore confirm \K.*')"
  done
  await_up fra ams par
  stage "restored from the store's files, at other addresses: $*"
}

confirm_restore() {
  change 'restore confirm'
  ! has_line 'stolen copy of a device useful' "$(output 'restore confirm' ada)" || fail "the new shares leave the lost disk useful"
  await_renewed
}

check_restore() {
  follow 'countersign status'
  test_signature restored.txt
  stage "the ring signs, and renews its backups again"
}
