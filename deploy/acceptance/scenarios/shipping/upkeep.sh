# shellcheck shell=bash disable=SC2154
# The locked RSA key and the Ed25519 key each get a user ID, an expiry and a revocation certificate. The first also binds a subkey.
export GNUPGHOME=$PWD/gnupg
mkdir -m 700 gnupg
echo no-autostart >gnupg/gpg.conf
shown() { gpg --with-colons --show-keys "$1"; }
# sq ignores a signature until its time has come, and each is dated after the one that it supersedes.
inspected() { soon 0 "$1" sq inspect "$2"; }
change() { if [ "$key" = release ]; then approved key openpgp "$@"; else must cs key openpgp "$@" --wait "$limit"; fi; }

for key in ed release; do
  change add-user-id "$work/$key.asc" 'Second <second@example.org>' -o $key-named.asc
  # This request waits while the key changes.
  [ $key = ed ] || says '[45]' 'is kept in' cs key openpgp revoke $key-named.asc -o $key-revoked.asc --wait 0
  [ $key = ed ] || says 0 600 stat -c %a $key-revoked.asc.pending-key
  # The outdated file lacks the second user ID, whose signature must be renewed too.
  change expire "$work/$key.asc" 2090-01-01 -o $key-expiring.asc
  says 0 '^pub:.*:3786912000:' shown $key-expiring.asc
  says 0 '^uid:.*Second' shown $key-expiring.asc
  inspected 'Expiration time: 2090-01-01' $key-expiring.asc
  finished key openpgp revoke $key-named.asc -o $key-revoked.asc
  says 0 '^pub:r:' shown $key-revoked.asc
  inspected Revoked $key-revoked.asc
  says 0 600 stat -c %a $key-revoked.asc
  must test ! -e $key-revoked.asc.pending-key
done

cat >keys.conf <<END
version = 2, ring = local, lead = amber
keys = [ { name = weekly, purpose = document, type = ed25519, threshold = 2, quorum = 2, agents = [ pia, ravi ] } ]
END
must cs key add keys.conf --as any --unlock file --wait "$limit"
change bind release-expiring.asc weekly --expires 2080-01-01 -o bound.asc
says 0 '^sub:-:.*:3471292800:.*:s:' shown bound.asc
inspected 'Expiration time: 2080-01-01' bound.asc

# This file has the outline of a binding. It does not take the grant's only slot.
printf '\x99\0\1\4\4\x18\1\x08\0\0\4\xff\0\0\0\6' >binding
approved request grant --key weekly --count 1 --valid-for 1h
says 3 'no grant covers a signature over' cs sign binding --key weekly --grant any
must cs sign keys.conf --key weekly --grant any --wait "$limit"
