# shellcheck shell=bash disable=SC2154
# An RSA and an Ed25519 primary key bind subkeys from gpg and from an offer, certify a developer's key, and revoke a user ID.
# gpg and sq follow a change of a key that has a self-signature from the future.
mkdir -m 700 owner user
owner() { gpg --homedir owner --batch --passphrase '' "$@"; }
user() { gpg --homedir user --batch --no-autostart "$@"; }
first_fingerprint() { user --with-colons --show-keys "$1" | awk -F: '$1 == "fpr" { print $10; exit }'; }
# new_key NAME ALGORITHM USES: makes NAME.gpg, and prints the fingerprint.
new_key() { owner -q --quick-gen-key "$1 <$1@example.org>" "$2" "$3" never && owner --export "<$1@example.org>" >"$1.gpg" && first_fingerprint "$1.gpg"; }
# The command starts gpg, which needs this environment.
at_owner() { COLD=1 GNUPGHOME=$PWD/owner cs key openpgp "$@"; }
apt_accepts() {
  cp "$1" users.asc
  find apt/var/lib/apt/lists -name '*Release' -delete
  must apt-get update --error-on=any
  must sq verify --signer-cert users.asc repo/InRelease
}
cat >keys.conf <<END
version = 2, ring = local, lead = amber
keys = [
  { name = master, purpose = document, type = ed25519, threshold = 2, quorum = 2, agents = [ pia, ravi ] }
  { name = online, purpose = document, type = ed25519, threshold = 2, quorum = 2, agents = [ agents-amber, agents-basalt, agents-cobalt ] }
  { name = plain, purpose = document, type = ed25519, threshold = 2, quorum = 2, agents = [ agents-amber, agents-basalt, agents-cobalt ] }
]
END
must cs key add keys.conf --as any --unlock file --wait "$limit"
approved key public master --as openpgp --user-id 'Master <master@example.org>' -o master.asc
approved key public granted --as openpgp --user-id 'Granted <granted@example.org>' -o granted.asc
must cs key public plain --as openpgp --user-id plain@example.org -o plain.asc --wait "$limit"
master=$(first_fingerprint master.asc)
apt_repository users.asc

# A subkey in this machine's gpg. People approve after the command has ended.
near=$(new_key near rsa4096 sign)
says '[45]' 'is kept in' at_owner bind master.asc "$near" --expires 1y -o near.asc --wait 0
says 0 "subkey: $near (not in this ring)" at pia approve "$(asked)" --yes
approve_open
says 0 "gpg --local-user $master" at_owner bind master.asc "$near" --expires 1y -o near.asc --wait "$limit"
must owner --import near.asc
owner --local-user "$master" --clearsign <repo/Release >repo/InRelease
apt_accepts near.asc
approved key openpgp expire near.asc 2080-01-01 --subkey "$near" -o extended.asc
soon 0 'Expiration time: 2080-01-01' sq inspect extended.asc
apt_accepts extended.asc
approved key openpgp revoke extended.asc --subkey "$near" -o revoked.asc
cp revoked.asc users.asc
find apt/var/lib/apt/lists -name '*Release' -delete
says 100 REVKEYSIG apt-get update --error-on=any

# A subkey whose owner has no ring.
far=$(new_key far ed25519 sign)
says 1 'no back-signature' cs key openpgp bind granted.asc "$far" --from far.gpg -o far.asc
COUNTERSIGN_HOME=$PWD/none COUNTERSIGN_CONNECTION='' says 0 far-offer.asc at_owner offer granted.asc "$far" -o far-offer.asc
approved key openpgp bind granted.asc "$far" --from far-offer.asc -o far.asc
must owner --import far.asc
owner --local-user "$(first_fingerprint far.asc)" --clearsign <repo/Release >repo/InRelease
apt_accepts far.asc

# ECDSA and encryption subkeys of a key that is older than the primary key.
must owner --faked-system-time 1500000000 --quick-gen-key 'Card <card@example.org>' ed25519 cert never
owner --export '<card@example.org>' >card.gpg
must owner --faked-system-time 1500000100 --quick-add-key "$(first_fingerprint card.gpg)" nistp384/ecdsa sign never
must owner --faked-system-time 1500000200 --quick-add-key "$(first_fingerprint card.gpg)" cv25519 encr never
mapfile -t card < <(owner --with-colons --list-keys '<card@example.org>' | awk -F: '$1 == "fpr" { print $10 }')
must at_owner bind plain.asc "${card[1]}" -o ecdsa.asc --wait "$limit"
must at_owner bind ecdsa.asc "${card[2]}" -o both.asc --wait "$limit"
must owner --import both.asc
owner --local-user "$(first_fingerprint both.asc)" --clearsign <repo/Release >repo/InRelease
apt_accepts both.asc
sq encrypt --recipient-cert both.asc keys.conf | owner --decrypt | cmp - keys.conf

# A ring's key, by the commands that two rings use.
must cs key openpgp offer master.asc online -o online-offer.asc --wait "$limit"
online=$(sed -n 's/^offering key \([0-9A-F]*\) .*/\1/p' said)
approved key openpgp bind master.asc "$online" --from online-offer.asc -o online.asc
must cs key openpgp adopt online online.asc -o adopted.asc --wait 0
must cs sign repo/Release --key online --as openpgp-clear -o repo/InRelease --force --wait "$limit"
apt_accepts adopted.asc

developer=$(new_key developer rsa4096 sign)
must owner --quick-add-uid "$developer" 'Work <work@example.org>'
owner --armor --export "$developer" >developer.asc
for key in master granted; do
  certify=(key openpgp certify "$key.asc" developer.asc --expires 2080-01-01 -o "$key-developer.asc")
  says '[45]' 'is kept in' cs "${certify[@]}" --wait 0
  says 0 "their key: $developer" at pia approve "$(asked)" --yes
  has said work@example.org developer@example.org
  finished "${certify[@]}"
  must user --import "$key.asc" "$key-developer.asc"
  [ "$(user --with-colons --check-sigs "$developer" | grep -c "^sig:!:.*:3471292800:.*<$key@")" = 2 ] || fail "gpg lacks a certification by $key"

  approved key openpgp add-user-id "$key.asc" 'Brief <brief@example.org>' -o "$key-named.asc"
  approved key openpgp revoke "$key-named.asc" --user-id 'Brief <brief@example.org>' -o "$key-unnamed.asc"
  says 0 '^uid:r:.*Brief' user --with-colons --list-options show-unusable-uids --show-keys "$key-unnamed.asc"
  soon 0 'User ID information is no longer valid' sq inspect "$key-unnamed.asc"
done

must owner --faked-system-time 1500000000 --quick-gen-key 'Ahead <ahead@example.org>' rsa2048 sign never
owner --export-secret-keys '<ahead@example.org>' >ahead.key
owner --export '<ahead@example.org>' >ahead.gpg
must owner --faked-system-time $((EPOCHSECONDS + 365 * 86400)) --quick-set-expire "$(first_fingerprint ahead.gpg)" 20700101T000000
owner --export '<ahead@example.org>' >>ahead.gpg
cat >keys.conf <<END
version = 2, ring = local, lead = amber
keys = [ { name = ahead, purpose = document, bits = 2048, threshold = 2, quorum = 2, import = "$PWD/ahead.key"
           agents = [ agents-amber, agents-basalt, agents-cobalt ] } ]
END
must cs key add keys.conf --wait "$limit"
says 0 'signed twice' cs key openpgp expire ahead.gpg 2090-01-01 -o ahead.asc --wait "$limit"
says 0 '^pub:.*:3786912000:' user --with-colons --show-keys ahead.asc
says 0 'Expiration time: 2090-01-01' sq inspect ahead.asc
gpgconf --homedir owner --kill all
