#!/usr/bin/env bash
# Runs the commands of docs/sign/in-place-of-gpg.md, in which stock tools sign through countersign-gpg.
# Needs the tools of '.ci/install --full', and root: once Maven has fetched its plugin, the tools get only a loopback.
set -euo pipefail
plugin=3.2.7
if [ "${1:-}" != --isolated ]; then
  (cd / && mvn --batch-mode --quiet "org.apache.maven.plugins:maven-gpg-plugin:$plugin:help")
  exec unshare --net bash "$0" --isolated
fi
# shellcheck source=deploy/acceptance/scenarios/library.sh
. "$(dirname "$0")/../scenarios/library.sh"
# shellcheck source=deploy/acceptance/library/page.sh
. "$(dirname "$0")/../library/page.sh"
# shellcheck source=deploy/acceptance/library/rpm.sh
. "$(dirname "$0")/../library/rpm.sh"

ip link set lo up
countersign() { cs "$@"; }
mvn() { command mvn --offline --batch-mode "$@"; }
gradle() { JAVA_TOOL_OPTIONS=-XX:TieredStopAtLevel=1 command gradle --offline --no-daemon --gradle-user-home "$work/gradle" "$@"; }
export HOME=$work/user GNUPGHOME=$work/user/gnupg PATH=$root/deploy/bin:$PATH:$root/target/packagers/bin
mkdir -p "$work/step" "$GNUPGHOME"
echo no-autostart >"$GNUPGHOME/gpg.conf"
cd "$work/step"
must cs up --machines --one-process --devices 3 --threshold 2 --bits 2048 --heartbeat-sources 0 --wait 600

must git init
git config user.name Ada
git config user.email ada@example.org
cat >pom.xml <<END
<project>
  <modelVersion>4.0.0</modelVersion>
  <groupId>org.example</groupId><artifactId>app</artifactId><version>1.0</version><packaging>pom</packaging>
  <build><plugins><plugin>
    <artifactId>maven-gpg-plugin</artifactId><version>$plugin</version>
    <executions><execution><goals><goal>sign</goal></goals></execution></executions>
  </plugin></plugins></build>
</project>
END
mkdir lib
echo "include 'lib'" >settings.gradle
cat >lib/build.gradle <<END
plugins { id 'java'; id 'maven-publish'; id 'signing' }
group = 'org.example'
version = '1.0'
publishing { publications { lib(MavenPublication) { from components.java } } }
signing { useGpgCmd(); sign publishing.publications }
END
make_rpms "$PWD/built" 1
cp built/*.rpm widget.rpm
mkdir conf aptly-bin
printf '%s\n' 'Codename: stable' 'Components: main' 'Architectures: amd64' 'SignWith: main' >conf/distributions
must ostree init --repo=images --mode=archive
mkdir -p app/debian/source
printf '%s\n' '#!/usr/bin/make -f' clean: >app/debian/rules
chmod +x app/debian/rules
echo '3.0 (native)' >app/debian/source/format
printf '%s\n' 'Source: app' 'Section: misc' 'Priority: optional' 'Maintainer: Ada <ada@example.org>' '' 'Package: app' 'Architecture: all' 'Description: A sample' >app/debian/control
printf '%s\n' 'app (1.0) stable; urgency=low' '' '  * A sample.' '' ' -- Ada <ada@example.org>  Mon, 01 Jan 2024 00:00:00 +0000' >app/debian/changelog
must dpkg-source --build app
must env -C app dpkg-genchanges -S -O../app_1.0_source.changes
must aptly repo create app
must aptly repo add app app_1.0.dsc

follow_page "$root/deploy/docs/sign/in-place-of-gpg.md"
ln -s "$(command -v countersign-gpg)" aptly-bin/gpg
PATH=$PWD/aptly-bin:$PATH must aptly publish repo -gpg-provider=gpg2 -gpg-key=main -distribution=stable app
PATH=$PWD/ring-bin:$PATH must reprepro export
for file in target/app-1.0.pom.asc lib/build/libs/lib-1.0.jar.asc app_1.0.dsc app_1.0_source.changes {~/.aptly/public,.}/dists/stable/InRelease; do
  must gpg --verify "$file"
done
must gpg --verify ~/.aptly/public/dists/stable/Release{.gpg,}
must gpg --verify dists/stable/Release{.gpg,}
must gpg --verify app_1.0_source.buildinfo
must rpm_accepts release.asc widget.rpm
must ostree remote add --repo=images --gpg-import=release.asc self "file://$PWD/images"
says 0 'Good signature' ostree show --repo=images --gpg-verify-remote=self stable
must cs request list --limit 0
has said lib-1.0.{jar,pom,module} app_1.0_source.buildinfo widget-1-1.0-1.noarch.rpm 'Release of stable'
has said "git tag v1.0 of" 'git commit Prepare 1.0' app-1.0.pom app_1.0.dsc Release

says 0 '^sec  *rsa2048/.*(key main)' countersign-gpg -K release@example.org
says 1 'no key matches' cs key openpgp gpg -- -K nobody

say "a key of 2013 loses its SHA-1, and then rpm loses its subkey"
mkdir old-gnupg
old_gpg() { gpg --homedir old-gnupg --batch --passphrase '' --faked-system-time 20130304T050607! --cert-digest-algo SHA1 --allow-weak-key-signatures "$@"; }
must old_gpg --quick-gen-key 'Old <old@example.org>' rsa2048 cert never
old=$(old_gpg --with-colons --list-keys | awk -F: '$1 == "fpr" { print $10 }')
must old_gpg --quick-add-key "$old" rsa2048 sign never
must old_gpg -o old.key --export-secret-keys
must old_gpg -o old.gpg --export
gpgconf --homedir old-gnupg --kill gpg-agent
says 0 'back-signature .* SHA-1' cs key add top --import "old.key#$old" --yes --wait "$limit"
must cs key add sub --import old.key --yes --wait "$limit"
says 0 'back-signature .* SHA-1' cs key openpgp expire old.gpg 5y -o half.asc --wait "$limit"
soon 0 'rpm -e' cs key openpgp expire half.asc 5y --subkey sub -o renewed.asc --wait 0
lacks said SHA-1
must gpg --list-packets renewed.asc
lacks said 'digest algo 2\b'
must cs sign pom.xml --key sub --as openpgp --wait "$limit"
must sqv --keyring renewed.asc pom.xml.asc pom.xml
rm pom.xml.asc
must cs sign widget.rpm --key sub --as rpm -o by-sub.rpm --wait "$limit"
must rpm --dbpath "$PWD/rpmdb" --import renewed.asc
must rpm --dbpath "$PWD/rpmdb" -K by-sub.rpm
says 0 'key public top --as rpm' cs key openpgp revoke renewed.asc --subkey sub -o revoked.asc --wait "$limit"
must rpm --dbpath "$PWD/rpmdb" -e --allmatches "$(grep -o 'gpg-pubkey-[0-9a-f]*' said)"
must cs key public top --as rpm -o for-rpm.asc
must rpm --dbpath "$PWD/rpmdb" --import for-rpm.asc
says 1 NOKEY rpm --dbpath "$PWD/rpmdb" -Kv by-sub.rpm

# signs_as SIGNER: the status line says what gpg finds in the signature.
signs_as() {
  must countersign-gpg --status-fd 7 --yes --digest-algo SHA256 -bu "$1" pom.xml 7>status
  must gpg --status-fd 1 --verify pom.xml.sig pom.xml
  has status "^.GNUPG:. SIG_CREATED D $(awk '$2 == "VALIDSIG" { print $9, $10, $11, $5, $3 }' said)\$"
}
new_cards pia ravi
cheapen pia ravi
must cs member add "$work"/people/{pia,ravi}.enrol --device all --no-key --accept-enrolments --wait "$limit"
cat >keys.conf <<END
version = 2, ring = local, lead = basalt
keys = [
  { name = release, purpose = document, bits = 2048, threshold = 2, quorum = 2, agents = [ pia, ravi ] }
  { name = ed, purpose = document, type = ed25519, threshold = 2, quorum = 2, agents = [ agents-amber, agents-basalt, agents-cobalt ] }
]
END
must cs key add keys.conf --as any --unlock file --wait "$limit"
must cs key public ed --as openpgp --user-id 'Nightly <nightly@example.org>' -o ed.asc
must gpg --import ed.asc
signs_as release@example.org
signs_as "$(gpg --with-colons --list-keys nightly | awk -F: '$1 == "fpr" { print $10 }')"
says 1 INV_SGNR cs key openpgp gpg -- --status-fd 2 -bau nobody pom.xml
says 1 'cannot honour.*--sig-notation' cs key openpgp gpg -- --sig-notation a@example.org=b -ba pom.xml

say "a CI job signs a tag with a locked key, while people decide"
approvers='pia ravi'
share_connection
finished key settings release --unlock request --yes
soon 0 'key release, unlock request; locked (.*): amber, basalt, cobalt' cs status --all
approved key public release --as openpgp --user-id 'Stable <stable@example.org>' -o stable.asc
must gpg --import stable.asc
# The clean-up stops each process that names this directory.
ln -s "$web/mock-issuer.js" "$work"
node "$work/mock-issuer.js" >issuer.url 2>issuer.log &
disown
eventually test -s issuer.url
finished member add-requester pipeline --key main,release --no-oidc-bind-key --oidc-issuer "$(cat issuer.url)" --oidc-claim ref_protected=true --yes
share_connection
curl -sSf -H 'Authorization: Bearer mock' "$(cat issuer.url)/token?audience=countersign:$(fingerprint amber)" | jq -r .value >token
git config --unset user.signingKey
# job_tags NAME OPTIONS
job_tags() {
  COUNTERSIGN_GPG_OPTS="$2 --connection $work/people/ring.connection --oidc-token-file token" \
    COUNTERSIGN_HOME=$work/runner COUNTERSIGN_GPG_LOG=$1.log git tag -s "$1" -m "The notes of $1"
}
job_tags v2.0 "--key release --wait $limit" &
job=$!
soon 0 'git tag v2.0' at pia inbox
says 0 'The notes of v2.0' at pia approve "$(awk '$2 == "open" { print $1 }' said)" --yes
[ -z "${VERBOSE:-}" ] || cat said
approve_open
wait "$job" || fail "git tag: $(excerpt v2.0.log)"
says 0 'Good signature from "Stable' git verify-tag v2.0

git config user.signingKey nightly@example.org
says 128 '' job_tags other ''
has other.log 'no key matches.* main '
git config user.signingKey release
says 128 '' job_tags v3.0 '--wait 2'
has v3.0.log 'the wait has ended' cancelled pia
none 'an unsigned tag' git tag --list v3.0
must at pia inbox
lacks said '  open '
[ -z "${VERBOSE:-}" ] || cat v?.0.log
absent ./*.pending ./*.pgp
stop_command_server
