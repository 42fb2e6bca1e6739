# shellcheck shell=bash disable=SC2154
# A signing subkey that gpg made moves into the ring. rpm accepts its signature under the key that users have.
# shellcheck source=deploy/acceptance/library/rpm.sh
. "$root/deploy/acceptance/library/rpm.sh"
cp "$root"/deploy/node/src/test/resources/insecure-openpgp/locked* "$root/deploy/client/src/test/resources/rpm/widget.rpm" .
echo 'geheim ä' >passphrase
subkey=35974737C02919392D572286C18A596F3D9F7A08
says 1 "$subkey: subkey" cs key add old --import locked.gpg --import-passphrase-file passphrase
cat >keys.conf <<END
version = 2, ring = local, lead = amber
keys = [ { name = old, purpose = document, bits = 2048, threshold = 2, quorum = 2, agents = [ agents-amber, agents-basalt, agents-cobalt ]
           import = "$PWD/locked.gpg#$subkey", import-passphrase-file = "$PWD/passphrase" } ]
END
says 0 'keeps its OpenPGP fingerprint' cs key add keys.conf --wait "$limit"
must cs sign widget.rpm --as rpm --key old --wait "$limit"
must rpm_accepts locked-public.asc widget-signed.rpm
says 1 'key main is in none' cs key openpgp set main locked-public.asc
says 0 "$subkey" cs key openpgp set old locked-public.asc
says 1 'leave out --user-id' cs key public old --as openpgp --user-id old@example.org
must cs key public old --as openpgp -o stored.asc
must rpm_accepts stored.asc widget-signed.rpm
