#!/usr/bin/env bash
# Generates the samples of EveryKindOfPacketIT in the working directory. Their keys protect nothing.
# Usage: make.sh DIRECTORY_OF_GPG_2.2 DIRECTORY_OF_GPG_2.5, with sq 0.27 on the path.
# NAME.key is the secret export, NAME.backup has the keyring's local packets too, and NAME.pub is what its program publishes.
set -euo pipefail
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

g() { "$bin/gpg" --homedir "$home" --quiet --batch --utf8-strings --pinentry-mode loopback --passphrase '' --faked-system-time "2024010${day}T000000!" "$@"; }
new_key() {
  g --quick-gen-key "$@"
  g --with-colons --list-keys "=$1" | awk -F: '/^fpr/ { print $10; exit }'
}
edit() { printf '%s\n' "$@" save | g --command-fd 0 --edit-key "$key"; }
start() {
  bin=$1 home=$work/$2 day=1
  mkdir -m 700 "$home"
  friend=$(new_key 'Friend <friend@example.org>' "$3" sign never)
  neighbour=$(new_key 'Neighbour <neighbour@example.org>' ed25519 sign never)
}
# add_photo BYTES
add_photo() {
  { printf '\xff\xd8\xff\xe0\x00\x10JFIF\x00' && head -c "$1" /dev/zero; } >"$work/photo.jpg"
  edit addphoto "$work/photo.jpg"
}
finish() {
  g --local-user "$friend" --quick-sign-key "$key" >/dev/null
  g --local-user "$neighbour" --quick-lsign-key "$key" >/dev/null
  g --export-secret-keys "$key" >"$1.key"
  g --export-options backup --export "$key" >"$1.backup"
  g --export "$key" >"$1.pub"
  "$bin/gpgconf" --homedir "$home" --kill all
}

# No user ID is marked as primary, all have the same date, and one is in Latin-1.
start "$1" gpg22 ed25519
key=$(new_key 'Tests <qa@example.org>' rsa2048 sign 2060-01-01)
for name in 'Example Releases <release@example.org>' $'J\xf6rg <jb@example.org>' 'Former <former@example.org>'; do
  g --cert-notation team@example.org=releases --quick-add-uid "$key" "$name"
done
add_photo 2000
g --cert-digest-algo SHA1 --allow-weak-key-signatures --quick-add-key "$key" nistp256 encr 2050-01-01
g --quick-add-key "$key" ed25519 sign 2050-01-01
g --quick-add-key "$key" dsa1024 auth never
day=2
g --quick-revoke-uid "$key" 'Former <former@example.org>'
edit 'key 3' revkey y 1 '' y
edit addrevoker "$friend" y
edit 'addrevoker sensitive' "$neighbour" y
finish gpg22

# Subkeys of version 5, with one of version 4 after them, and certifications of version 5.
start "$2" gpg25 ed448
key=$(new_key 'Builds <builds@example.org>' ed25519 sign 2060-01-01)
g --quick-add-uid "$key" 'Security <security@example.org>'
add_photo 20
for subkey in cv448:encr ky768_cv25519:encr ed448:sign ed25519:sign; do
  g --quick-add-key "$key" "${subkey%:*}" "${subkey#*:}" 2050-01-01
done
finish gpg25

# Headers of the new format, a direct signature, salts, and an attestation of a certification.
sq key generate --creation-time 20240101 --expires 20600101 --userid 'Archive <archive@example.org>' --userid '<second@example.org>' --export "$work/own.key"
sq key generate --creation-time 20240101 --expires never --userid Friend --export "$work/friend.key"
sq key extract-cert "$work/own.key" | sq certify --time 20240102 --expires never --depth 1 "$work/friend.key" /dev/stdin 'Archive <archive@example.org>' >"$work/certified"
sq keyring merge "$work/own.key" "$work/certified" | sq key attest-certifications --binary >sq.key
sq key extract-cert --binary sq.key >sq.pub
sq certify --binary --local --time 20240102 --expires never "$work/friend.key" sq.pub '<second@example.org>' >sq.backup
