#!/usr/bin/env bash
# Follows docs/guides/sign-a-release-from-ci.md. act runs its workflow, and gitlab-ci-local the pipeline of docs/reference/ci-jobs.md.
# The ring, the issuers and the client's download are on loopback. CLIENT may name another client archive than this build's.
# shellcheck source=deploy/acceptance/scenarios/library.sh
. "$(dirname "$0")/../scenarios/library.sh"
# shellcheck source=deploy/acceptance/library/page.sh
. "$root/deploy/acceptance/library/page.sh"
# shellcheck source=deploy/acceptance/library/rpm.sh
. "$root/deploy/acceptance/library/rpm.sh"
# shellcheck source=deploy/acceptance/ci/runners.sh
. "$root/deploy/acceptance/ci/runners.sh"

guide=$root/deploy/docs/guides/sign-a-release-from-ci.md
client=${CLIENT:-$(compgen -G "$root/deploy/target/countersign-client-*.zip")} || fail "there is no client archive: run 'mvn -Pdist -DskipTests package'"
project=$work/project
# A shell or a runner that parsed these names would change them.
tag="v2.4-\$(id)'\"<b>;é"
odd_file="-a \$(id) 'é' ##[error]&.tar.gz"
wrong_hash=$(sha256sum <<<other | cut -c1-64)

countersign() { cs "$@"; }
at_terminal() { SHELL=/bin/bash script --quiet --return --command "$(printf '%q ' "$countersign" "$@")" /dev/null; }
# follow HEADING [SED_SCRIPT]: runs one section of the guide.
follow() {
  sed -n "/^## $1/,/^## /p" "$guide" | sed "${2:-}" >"$work/$1"
  follow_page "$work/$1"
}
# block PAGE TITLE: prints the block whose first line is that comment, with its placeholders filled in.
block() {
  awk -v title="# $2" '/^```/ { inside = 0 } $0 == title { inside = 1 } inside' "$1" |
    sed "s,https://downloads.example.org,http://$downloads,; s/ITS_SHA256/$client_hash/; s/FINGERPRINT/$ring_fingerprint/"
}

make_ring() {
  echo 'only for this check' | tee pin ada.pin >bo.pin
  for name in ada bo cy; do must cs card new $name --card $name.card --output $name.enrol; done
  must test_program agent.internal.CheapCards ada bo
  must cs up --one-process --record-version 6 --bits 2048 --devices 3 --threshold 2 --heartbeat-sources 0 --people ada.enrol,bo.enrol,cy.enrol --wait 600
  export COUNTERSIGN_CONNECTION=home/rings/local/local.connection
  follow 'Make the keys'
  must openssl req -x509 -newkey rsa:2048 -noenc -subj '/CN=Example Root' -keyout root.key -out root.pem
  must openssl x509 -req -in code.csr -CA root.pem -CAkey root.key -out code.pem -extfile <(printf 'keyUsage = digitalSignature\nextendedKeyUsage = codeSigning\n')
  for name in root code; do must keytool -importcert -noprompt -alias $name -file $name.pem -keystore roots.p12 -storepass changeit; done
}

make_release() {
  local built=$work/built
  make_rpms "$built" 3
  echo 'Release 2.4' >release.txt
  tar -czf "$built/app.tar.gz" release.txt
  tar -czf "$built/$odd_file" code.pem
  jar -cf "$built/app.jar" release.txt
  cp "$root/deploy/admin/src/test/resources/io/countersign/client/internal/formats/app.exe" "$built"
  chmod +x "$built/app.exe"
  jq -n --arg sha256 "$(sha256sum <"$built/app.tar.gz" | cut -c1-64)" '{_type: "https://in-toto.io/Statement/v1",
    subject: [{name: "app.tar.gz", digest: {$sha256}}], predicateType: "https://slsa.dev/provenance/v1", predicate: {}}' >"$built/app.intoto"
}

serve_client() {
  downloads=$(free_address)
  client_hash=$(sha256sum <"$client" | cut -c1-64)
  install -D "$client" "$work/downloads/countersign-client.zip"
  python3 -m http.server --bind 127.0.0.1 --directory "$work/downloads" "${downloads#*:}" >"$work/downloads.log" 2>&1 3>&- &
  eventually curl -sSfI "http://$downloads/"
}

make_project() {
  ring_fingerprint=$(awk -F'"' '/^record-0/ { print $2 }' "$COUNTERSIGN_CONNECTION")
  mkdir -p "$project"/.github/{actions,workflows} "$work/published"
  unzip -q "$client" '*/ci/*' -d "$work"
  cp -r "$work"/countersign-client-*/ci/github "$project/.github/actions/countersign"
  cp -r "$work"/countersign-client-*/ci/gitlab/templates code.pem "$project"
  for name in signing.conf indexes.conf; do block "$guide" $name | tee $name >"$project/$name"; done
  for name in .github/workflows/release.yml 'Append to release.yml'; do block "$guide" "$name"; done >"$project/.github/workflows/release.yml"
  block "$root/deploy/docs/reference/ci-jobs.md" .gitlab-ci.yml >"$project/.gitlab-ci.yml"
  cat >"$project/Makefile" <<END
dist: ; cp -r $work/built dist
indexes: ; cd signed && sha256sum *.rpm *.exe *.jar >SHA256SUMS && createrepo_c --quiet .
publish: ; cp -r signed evidence $work/published
END
  # The issuers name the commit, so it is made before they are trusted.
  cp "$COUNTERSIGN_CONNECTION" "$project/ring.connection"
  must git -C "$project" init
  must git -C "$project" config user.name Test
  must git -C "$project" config user.email test@example.org
  must git -C "$project" remote add origin "http://$downloads/acme/app.git"
  must git -C "$project" add .
  must git -C "$project" commit -m Release
}

start_issuers() {
  # The clean-up ends each process that names the working directory.
  ln -s "$web/mock-issuer.js" "$work"
  for name in github gitlab; do
    node "$work/mock-issuer.js" "$(git -C "$project" rev-parse HEAD)" "$tag" >$name.url 2>$name.log 3>&- &
    eventually test -s $name.url
  done
  github_issuer=$(cat github.url) gitlab_issuer=$(cat gitlab.url)
}

trust_issuers() {
  # Binding is the default only for GitHub's own address.
  follow 'Trust one repository' "s,https://token.actions.githubusercontent.com,$github_issuer --oidc-bind-key,"
  must approved member add-requester gitlab --key packages,code,provenance --yes \
    --oidc-issuer "$gitlab_issuer" --oidc-claim project_id=123456 --oidc-claim ref_protected=true
}

# take DIRECTORY...: replaces the directories of the same names here.
take() { rm -rf "${@##*/}" && cp -r "$@" .; }
# approve_release FILE: both people approve the request that the file links to.
approve_release() {
  id=$(grep -oP -m 1 '"https://console.example.org/#/request/\K[0-9a-f]{64}' "$1") || fail "no link: $(excerpt "$1")"
  follow Approve 's/countersign approve/at_terminal approve/'
}
approve_indexes() {
  id=$(cs inbox --card ada.card | awk '$2 == "open" { print $1 }')
  for name in ada bo; do must cs approve "$id" --card $name.card --document signed --yes; done
}
check_release() {
  follow Check
  must test -x signed/app.exe
  must jarsigner -verify -strict -keystore roots.p12 -storepass changeit signed/app.jar
  must gpgv --keyring ./packages.gpg "signed/$odd_file.asc" "$work/built/$odd_file"
  for name in SHA256SUMS repodata/repomd.xml; do must gpgv --keyring ./packages.gpg signed/$name{.asc,}; done
  must env -C signed sha256sum --check SHA256SUMS
  must cs verify --list signing.conf --ring ring.connection --require "tag=$tag"
}

on_github() {
  says 1 'not the pinned one' github build "s/$client_hash/$wrong_hash/"
  absent "$work/artifacts/unsigned"
  # shellcheck disable=SC2016 # The runner evaluates this.
  must github build 's/{step: ask}/{step: ask, note: "${{ github.ref_name }}"}/'
  mv said asked
  says 1 'still pending' github collect 's/step: collect/&, wait: 0/'
  absent "$work/published/signed"
  take "$work/artifacts/unsigned/dist"
  approve_release asked
  has "$work/page.output" 'pipeline says: "v2.4-[$](id)'
  for name in ring.connection GNUmakefile; do
    touch "$work/artifacts/unsigned/$name"
    says 1 "the artifact .* $name" github collect
    rm "$work/artifacts/unsigned/$name"
  done
  says 0 'Signed and verified' github collect
  take "$work/artifacts/indexes/signed"
  approve_indexes
  says 1 '2 people compared' github indexes s/compared=2/compared=3/
  must github indexes
  take "$work"/published/{signed,evidence}
  check_release
}

on_gitlab() {
  local artifacts=$project/.gitlab-ci-local/artifacts
  must gitlab build
  says 1 'not the pinned one' gitlab sign-ask --input "client-sha256=$wrong_hash"
  must gitlab sign-ask
  says 1 'still pending' gitlab sign-collect --input wait=0s
  take "$artifacts/sign-ask/dist"
  jq '.countersign[].external_link.url' "$artifacts/sign-ask/countersign-links.json" >asked
  approve_release asked
  touch "$artifacts/sign-ask/ring.connection"
  says 1 'ring.connection differs from the commit' gitlab sign-collect
  rm "$artifacts/sign-ask/ring.connection"
  for job in sign-collect indexes indexes-ask; do must gitlab $job; done
  take "$artifacts/indexes-ask/signed"
  approve_indexes
  must gitlab indexes-collect
  take "$artifacts/indexes-collect/signed" "$artifacts/sign-collect/evidence"
  check_release
}

no_token_is_kept() {
  local header
  header=$(curl -sSf -H 'Authorization: Bearer mock' "$github_issuer/token" | jq -r '.value | split(".")[0]')
  none 'a token is in' grep -rlF "$header." "$work"/{jobs.log,artifacts,published} "$project/.gitlab-ci-local/artifacts" "$COUNTERSIGN_HOME"
}

mkdir "$work"/{step,gnupg}
cd "$work/step"
export COUNTERSIGN_HOME=$PWD/home COUNTERSIGN_PIN_FILE=$PWD/pin GNUPGHOME=$work/gnupg
for part in make_ring make_release serve_client make_project start_issuers trust_issuers on_github on_gitlab no_token_is_kept; do
  $part
  say "ok: $part, at $SECONDS s"
done
jobs -pr | xargs -r kill
stop_command_server
