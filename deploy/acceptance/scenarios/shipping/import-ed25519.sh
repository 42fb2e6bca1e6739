# shellcheck shell=bash disable=SC2154
# Ed25519 keys of minisign and gpg move into the ring. After a refresh, their signatures verify under the old public files.
export GNUPGHOME=$PWD/gnupg
mkdir -m 700 gnupg
echo 'geheim ä' >passphrase
echo another >wrong
cat passphrase passphrase | minisign -G -p old.pub -s minisign.key >/dev/null 2>&1
owner() { gpg --batch --pinentry-mode loopback --passphrase-file passphrase "$@"; }
must owner --faked-system-time 1600000000 --quick-gen-key 'Example <old@example.org>' ed25519 sign never
owner --export >old.gpg
owner --armor --export-secret-keys >gpg.key
gpgconf --kill all

says 1 'import:passphrase)' cs key add from-gpg --import gpg.key --import-passphrase-file wrong
like="purpose = document, type = ed25519, threshold = 2, quorum = 2, agents = [ agents-amber, agents-basalt, agents-cobalt ], import-passphrase-file = \"$PWD/passphrase\""
cat >keys.conf <<END
version = 2, ring = local, lead = amber
keys = [ { name = from-gpg, import = "$PWD/gpg.key", $like }, { name = from-minisign, import = "$PWD/minisign.key", $like } ]
END
says 0 'from-gpg keeps its OpenPGP fingerprint' cs key add keys.conf --wait "$limit"
has said "from-minisign keeps its minisign key id 0*$(awk 'NR == 1 { print $NF }' old.pub)"
rm gpg.key minisign.key
finished key refresh from-gpg from-minisign --yes
has said 'key from-minisign is in epoch' 'key from-gpg is in epoch'

echo 'the release' >app
must cs sign app --key from-minisign --as minisign --wait "$limit"
must minisign -Vm app -p old.pub
must cs sign app --key from-gpg --as openpgp --wait "$limit"
must gpgv --keyring ./old.gpg app.asc app
must cs key public from-minisign --as minisign -o new.pub
must cmp <(tail -n 1 old.pub) <(tail -n 1 new.pub)
says '[0-9]*' ' from-minisign .*Ed25519.*imported: existed whole once' cs status --all
says 0 'from-gpg (2-of-3, Ed25519, which existed whole before' cs ring ceremony verify "$(newest "$COUNTERSIGN_HOME"/ceremonies/*/transcript)"
lacks said 'no dealer'
says 1 'leave out --user-id' cs key public from-gpg --as openpgp --user-id old@example.org
