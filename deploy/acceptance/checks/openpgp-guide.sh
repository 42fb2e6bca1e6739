#!/usr/bin/env bash
# Imports and manages a key as docs/sign/openpgp.md says. After each change, apt, gpg and sq judge a repository as its users would.
# VERBOSE=1 shows all output, and COLD=1 starts a process for every command.
# shellcheck source=deploy/acceptance/scenarios/library.sh
. "$(dirname "$0")/../scenarios/library.sh"
# shellcheck source=deploy/acceptance/library/page.sh
. "$(dirname "$0")/../library/page.sh"

countersign() { cs "$@"; }
# Ends the loop of approvers if a command fails.
undo() { rm -f "$work/step/approving"; }

# An old key that a friend has certified, and users who have installed it as users.asc.
make_old_key() {
  local GNUPGHOME=$PWD/old-gnupg
  mkdir "$GNUPGHOME"
  must gpg --batch --passphrase '' --faked-system-time 20210304T050607 --quick-gen-key 'Old Releases <old@example.org>' rsa2048 sign never
  gpg --export-secret-keys >old.key
  local old
  old=$(gpg --with-colons --list-keys | awk -F: '/^fpr/ { print $10 }')
  must gpg --batch --passphrase '' --quick-gen-key friend@example.org ed25519 sign never
  must gpg --batch --local-user friend@example.org --quick-sign-key "$old"
  gpg --armor --export "$old" >users.asc
  gpgconf --kill gpg-agent
}
# sign_with KEY
sign_with() {
  local id name command=(cs sign repo/Release --key "$1" --as openpgp-clear -o repo/InRelease --force)
  id=$(ask "${command[@]:1}")
  for name in ada bo; do must cs approve "$id" --card $name.card --document repo/Release --yes; done
  must "${command[@]}" --wait "$limit"
}
# Without its lists, apt checks the signature again.
apt_update() { rm -rf apt/var/lib/apt/lists/* && apt-get update; }
gpg_verify() { gpg --no-autostart --import users.asc && gpg --no-autostart --verify repo/InRelease; }
# users_accept KEY_FILE
users_accept() {
  cat "$1" >installed && mv installed users.asc
  must apt_update
  says 0 'Good signature' gpg_verify
  says 0 '1 good signature' sq verify --signer-cert users.asc repo/InRelease
}
# approved_section HEADING
approved_section() {
  start_approving
  follow_sections sign/openpgp.md "$1"
  stop_approving
}

mkdir "$work"/{step,gnupg}
cd "$work/step"
export COUNTERSIGN_HOME=$PWD/home COUNTERSIGN_PIN_FILE=$PWD/pin GNUPGHOME=$work/gnupg
echo 'only for this check' | tee pin ada.pin >bo.pin
for name in ada bo cy; do must cs card new $name --card $name.card --output $name.enrol; done
must test_program agent.internal.CheapCards ada bo
must cs up --unattended --one-process --bits 2048 --devices 3 --threshold 2 --heartbeat-sources 0 --people ada.enrol,bo.enrol,cy.enrol --wait 600
export COUNTERSIGN_CONNECTION=home/rings/local/local.connection
make_old_key
apt_repository users.asc
: >repo/Packages
rm repo/Release
apt-ftparchive release repo >Release && mv Release repo

approved_section 'Import a key'
sign_with archive
users_accept users.asc

approved_section 'Add a subkey'
has approvals.log 'agree that subkey' 'let subkey' '(key daily)'
sign_with daily
says 100 NO_PUBKEY apt_update
users_accept bound.asc
says 0 'OpenPGP key daily: .* will expire on' cs status

approved_section 'Extend a key, or add a user ID'
has approvals.log 'expires: 2060-01-31T00:00:00Z' 'user ID: Archive <new@example.org>' 'Batch: sign 2 items'
users_accept extended.asc
users_accept renewed.asc
TZ=UTC must gpg --list-keys
has said 'rsa2048 2021-03-04 .SC. .expires: 2070-01-31' 'ed25519 .* .expires: 2060-01-31'
must sq inspect users.asc
has said 'Expiration time: 20'{60,70}-01-31

approved_section Revoke
has approvals.log 'revoke subkey'
cp revoked.asc users.asc
says 100 REVKEYSIG apt_update
says 1 '' sq verify --signer-cert users.asc repo/InRelease
says 0 'subkey has been revoked' gpg_verify
says 13 '' cs verify repo/InRelease --public-key users.asc
sign_with archive
users_accept revoked.asc

# A requester that has no copy of its own gets the friend's certification from the ring.
find home -name 'openpgp-*.pgp' -delete
must cs key public archive --as openpgp -o printed.asc
cmp printed.asc revoked.asc
says 0 'sigclass 0x10' gpg --list-packets printed.asc
stop_command_server
