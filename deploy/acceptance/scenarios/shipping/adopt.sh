# shellcheck shell=bash disable=SC2154
# An offline P-256 key adopts an Ed25519 key, whose people approve after the command has ended. gpg later extends and revokes it.
export GNUPGHOME=$PWD/offline
mkdir -m 700 offline user
user() { gpg --homedir user --batch --no-autostart --status-fd 1 "$@"; }
field() { sed -n "s/^$1=//p" nightly-adopt.sh; }
must gpg --batch --passphrase '' --faked-system-time 1500000000 --quick-gen-key 'Example <old@example.org>' nistp256 cert never
gpg --export >old.gpg
must user --import old.gpg
cat >keys.conf <<END
version = 2, ring = local, lead = amber
keys = [
  { name = nightly, purpose = document, type = ed25519, threshold = 2, quorum = 2, agents = [ pia, ravi ] }
  { name = successor, purpose = document, type = ed25519, threshold = 2, quorum = 2, agents = [ pia, ravi ] }
]
END
must cs key add keys.conf --as any --unlock file --wait "$limit"

adopt=(key openpgp adopt nightly)
says 1 'no signing subkey' cs "${adopt[@]}" old.gpg -o key.asc
says 0 nightly-adopt.sh cs "${adopt[@]}" old.gpg --expires 1y
sh nightly-adopt.sh >bound.asc
approved "${adopt[@]}" bound.asc -o key.asc
echo example >file
approved sign file --as openpgp --key nightly
says 11 '' cs verify file file.asc --public-key bound.asc
accepted() {
  must user --import "$1"
  says 0 "VALIDSIG $(field subkey) .* $(field primary)" user --verify file.asc file
  must sq verify --signer-cert "$1" --detached file.asc file
  must cs verify file file.asc --public-key "$1"
}
accepted key.asc

# A second subkey's file keeps the first one's back-signature, which gpg's export lacks.
must cs key openpgp adopt successor key.asc
sh successor-adopt.sh >second.asc
approved key openpgp adopt successor second.asc
must cs verify file file.asc --public-key keys/successor.asc

# Nobody is asked again.
must gpg --quick-set-expire "$(field primary)" 20990101T000000 "$(field subkey)"
gpg --export >extended.gpg
says 0 'expires at 2099' cs "${adopt[@]}" extended.gpg -o extended.asc --wait 0
accepted extended.asc
printf '%s\n' "key $(field subkey)" revkey y 1 '' y save | gpg --batch --no-tty --command-fd 0 --edit-key "$(field primary)"
gpg --export >revoked.gpg
gpgconf --kill all
says 0 'was revoked' cs "${adopt[@]}" revoked.gpg -o revoked.asc --wait 0
must user --import revoked.asc
says '[012]' REVKEYSIG user --verify file.asc file
says 1 '' sq verify --signer-cert revoked.asc --detached file.asc file
says 0 'was revoked' cs "${adopt[@]}" bound.asc -o outdated.asc --wait 0
