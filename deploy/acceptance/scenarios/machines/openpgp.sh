# shellcheck shell=bash disable=SC2154
# gpg, apt, git, ssh-keygen and @sigstore/verify accept what the ring signs, and reject it after a change.
export GNUPGHOME=$PWD/gnupg GIT_CONFIG_GLOBAL=/dev/null GIT_CONFIG_NOSYSTEM=1
mkdir -m 700 "$GNUPGHOME"
echo no-autostart >"$GNUPGHOME/gpg.conf"

# The keys.
says 0 release.asc cs key public main --as openpgp --user-id 'Example Releases <release@example.org>' -o release.asc
says 0 'imported: 1' gpg --batch --import release.asc
gpg --dearmor <release.asc >release.gpg
says 0 main.der cs key public main --as der -o main.der
echo "release@example.org $(cs key public main --as ssh)" >allowed_signers

# A detached signature of a file that is too large to enclose.
head -c 3000000 /dev/zero >app.jar
{ cat app.jar && echo; } >changed.jar
says 0 app.jar.asc cs sign app.jar --as openpgp
says 0 'Good signature from "Example Releases' gpgv --keyring ./release.gpg app.jar.asc app.jar
says 1 'BAD signature' gpgv --keyring ./release.gpg app.jar.asc changed.jar
says 10 'was changed' cs verify changed.jar app.jar.asc --public-key release.asc

# The line rules of a cleartext signature.
printf -- '-----BEGIN PGP SIGNATURE-----\r\nFrom here \t\n\n- x\n\xe4 no final newline  ' >notes.txt
says 0 notes.txt.asc cs sign notes.txt --as openpgp-clear --hash sha512
says 0 'Good signature' gpgv --keyring ./release.gpg --output notes.out notes.txt.asc
printf -- '-----BEGIN PGP SIGNATURE-----\nFrom here\n\n- x\n\xe4 no final newline\n' | cmp - notes.out
LC_ALL=C sed 's/here/there/' notes.txt.asc >changed.asc
says 1 'BAD signature' gpgv --keyring ./release.gpg changed.asc

apt_repository release.asc
says 0 InRelease cs sign repo/Release --as openpgp-clear -o repo/InRelease
says 0 InRelease apt-get update --error-on=any
says 0 'Version: 1.0' apt-cache show example
sed -i 's/^Date:/Label: changed\n&/' repo/InRelease
find apt/var/lib/apt/lists -name '*Release' -delete
says 100 BADSIG apt-get update --error-on=any

# Git tags, with both kinds of signature.
git() { command git -C project -c user.name=Example -c user.email=release@example.org -c gpg.ssh.allowedSignersFile="$PWD/allowed_signers" "$@"; }
mkdir project
git init -q
git commit -q --allow-empty -m 'First'
printf 'object %s\ntype commit\ntag v1.0\ntagger %s\n\nRelease 1.0\n' "$(git rev-parse HEAD)" "$(git var GIT_COMMITTER_IDENT)" >tag
sed 's/Release 1.0/Release 2.0/' tag >changed
says 0 tag.asc cs sign tag --as openpgp
says 0 tag.sig cs sign tag --as sshsig --namespace git
for signature in tag.asc tag.sig; do
  git update-ref refs/tags/v1.0 "$(cat tag "$signature" | git mktag)"
  says 0 'Good.* signature.*release@example.org' git tag -v v1.0
  git update-ref refs/tags/v1.0 "$(cat changed "$signature" | git mktag)"
  says 1 'BAD signature\|incorrect signature' git tag -v v1.0
done
ssh_verify() { ssh-keygen -Y verify -f allowed_signers -I release@example.org -n "$1" -s tag.sig <"$2"; }
says 0 'Good "git" signature' ssh_verify git tag
says 255 'incorrect signature' ssh_verify git changed
says 255 'namespace does not match' ssh_verify file tag

# A sigstore bundle. It has no log entry and no time stamp, so the verifier must not ask for one.
node_packages "$root/deploy/acceptance/formats/sigstore"
export NODE_PATH=$root/deploy/acceptance/formats/sigstore/node_modules
sigstore_verify() {
  node - "$1" <<'END'
const { readFileSync: read } = require("node:fs");
const { createHash } = require("node:crypto");
const { bundleFromJSON } = require("@sigstore/bundle");
const { Verifier, toSignedEntity, toTrustMaterial } = require("@sigstore/verify");
const key = read("main.der");
const root = { certificateAuthorities: [], timestampAuthorities: [], tlogs: [], ctlogs: [] };
const trust = toTrustMaterial(root, { [createHash("sha256").update(key).digest("base64")]: { rawBytes: key } });
const bundle = bundleFromJSON(JSON.parse(read("app.jar.sigstore.json")));
new Verifier(trust, { tlogThreshold: 0, timestampThreshold: 0 }).verify(toSignedEntity(bundle, read(process.argv[2])));
console.log("verified");
END
}
says 0 app.jar.sigstore.json cs sign app.jar --as sigstore
says 0 verified sigstore_verify app.jar
says 1 'signature verification failed' sigstore_verify changed.jar
