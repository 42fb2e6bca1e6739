# shellcheck shell=bash
# SoftHSM 2 on the hosts of hosts.sh.
softhsm=/usr/lib/softhsm/libsofthsm2.so

# The hosts reach no mirror, so they get this machine's files, with the group and permissions of Debian's package.
install_softhsm() {
  local file
  for file in /usr/bin/softhsm2-util $softhsm "$(realpath $softhsm)" $(ldd /usr/bin/softhsm2-util $softhsm | awk '$2 == "=>" { print $3 }' | sort -u); do
    [ -e "$(host_path "$1" "$file")" ] || install -D "$file" "$(host_path "$1" "$file")"
  done
  on "$1" 'groupadd --force --system softhsm && install -d -g softhsm -m 0750 /etc/softhsm && install -d -g softhsm -m 2770 /var/lib/softhsm{,/tokens} &&
    cat >/etc/softhsm/softhsm2.conf' </usr/share/softhsm/softhsm2.conf
}
# new_token HOST LABEL: its PIN is in the user's token.pin.
new_token() {
  on "$1" 'usermod -aG softhsm countersign'
  on "user@$1" "umask 077 && echo 'only for this test' >token.pin"
  on "countersign@$1" "softhsm2-util --init-token --free --label $2 --pin 'only for this test' --so-pin 'only for this test'" >/dev/null
}
wipe_token() { on "countersign@$1" "softhsm2-util --delete-token --token $2" >/dev/null; }
# token_uri LABEL: prints it, quoted for a shell.
token_uri() { echo "'pkcs11:token=$1?module-path=$softhsm'"; }
