#!/usr/bin/env bash
# Follows docs/guides/sign-a-release-from-ci.md and sign-the-indexes.md, with the files that `up --formats` writes.
#
#   release-from-ci.sh github   act runs the workflow
#   release-from-ci.sh gitlab   gitlab-ci-local runs the pipeline, and then that of docs/reference/ci-jobs.md
#
# The ring, the issuer and the client's download are on loopback. CLIENT may name another client archive than this build's.
# shellcheck source=deploy/acceptance/scenarios/library.sh
. "$(dirname "$0")/../scenarios/library.sh"
# shellcheck source=deploy/acceptance/library/page.sh
. "$root/deploy/acceptance/library/page.sh"
# shellcheck source=deploy/acceptance/library/rpm.sh
. "$root/deploy/acceptance/library/rpm.sh"
# shellcheck source=deploy/acceptance/ci/runners.sh
. "$root/deploy/acceptance/ci/runners.sh"

system=${1:-}
[[ $system =~ ^(github|gitlab)$ ]] || fail "name the CI system: github or gitlab"
guide=$root/deploy/docs/guides/sign-a-release-from-ci.md
indexes_guide=$root/deploy/docs/guides/sign-the-indexes.md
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
    sed "s,https://downloads.example.org,$host,; s/ITS_SHA256/$client_hash/; s/FINGERPRINT/$ring_fingerprint/"
}

start_issuer() {
  # The clean-up ends each process that names the working directory.
  ln -s "$web/mock-issuer.js" "$work"
  MOCK_GITHUB=${system#gitlab} MOCK_CLIENT=$client node "$work/mock-issuer.js" "$work/commit" "$tag" >issuer.url 2>issuer.log 3>&- &
  eventually test -s issuer.url
  issuer=$(cat issuer.url) client_hash=$(sha256sum <"$client" | cut -c1-64)
  host=${issuer%/_services/token} github_issuer=$issuer gitlab_issuer=$issuer
}

# People approve each round after the command has ended.
make_ring() {
  local name round up=(up --one-process --bits 2048 --heartbeat-sources 0 --people 'ada.enrol,ben.enrol,cy.enrol' --formats 'rpm,authenticode,openpgp,jar,dsse'
    --publisher 'Example Releases <releases@example.org>' --repository "$host/acme/app" --client "$host/countersign-client.zip")
  echo 'only for this check' | tee pin ben.pin >cy.pin
  for name in ada ben cy; do must cs card new $name --card $name.card --output $name.enrol; done
  must test_program agent.internal.CheapCards ben cy
  says 1 'has the id 123456, not 654321' cs "${up[@]}" --repository-id 654321
  absent home/rings/local
  # A ring that is not up in time exits with 2.
  for round in 'first record' 'public files'; do
    soon 4 "To approve .*$round" cs "${up[@]}" --wait 2
    read -ra ids < <(grep -oP -m 1 'countersign approve \K[0-9a-f ]+(?= --card)' said)
    cp home/rings/local/local.connection team.connection
    for name in ben cy; do must cs approve "${ids[@]}" --card $name.card --connection team.connection --yes; done
  done
  says 0 'LEFT TO DO' cs "${up[@]}"
  cp keys/trial-root.pem root.pem
  must keytool -importcert -noprompt -alias root -file root.pem -keystore roots.p12 -storepass changeit
  must keytool -importcert -noprompt -alias code -file keys/code.pem -keystore roots.p12 -storepass changeit
  must openssl req -verify -noout -in keys/code.csr
}

make_release() {
  local built=$work/built
  make_rpms "$built" 3
  echo 'Release 2.4' >release.txt
  tar -czf "$built/app.tar.gz" release.txt
  tar -czf "$built/$odd_file" root.pem
  jar -cf "$built/app.jar" release.txt
  cp "$root/deploy/admin/src/test/resources/io/countersign/client/internal/formats/app.exe" "$built"
  chmod +x "$built/app.exe"
  jq -n --arg sha256 "$(sha256sum <"$built/app.tar.gz" | cut -c1-64)" '{_type: "https://in-toto.io/Statement/v1",
    subject: [{name: "app.tar.gz", digest: {$sha256}}], predicateType: "https://slsa.dev/provenance/v1", predicate: {}}' >"$built/app.intoto"
}

commit() {
  must git -C "$project" add .
  must git -C "$project" commit -m Release
  git -C "$project" rev-parse HEAD >"$work/commit"
}
make_project() {
  ring_fingerprint=$(awk -F'"' '/^record-0/ { print $2 }' ring.connection)
  mkdir -p "$project" "$work/published"
  echo 'console = "https://console.example.org"' >>signing.conf
  block "$indexes_guide" indexes.conf >second && mv second indexes.conf
  cp -r signing.conf indexes.conf ring.connection keys "$project"
  if [ "$system" = github ]; then
    block "$indexes_guide" 'Append to signed-release.yml' >>.github/workflows/signed-release.yml
    must actionlint .github/workflows/signed-release.yml
    cp -r .github "$project"
  else
    cp -r .gitlab-ci.yml templates "$project"
  fi
  cat >"$project/Makefile" <<END
dist: ; cp -r $work/built dist
indexes: ; cd signed && sha256sum *.rpm *.exe *.jar >SHA256SUMS && createrepo_c --quiet .
publish: ; cp -r signed evidence $work/published
END
  echo .gitlab-ci-local >"$project/.gitignore"
  must git -C "$project" init
  must git -C "$project" config user.name Test
  must git -C "$project" config user.email test@example.org
  must git -C "$project" remote add origin "$host/acme/app.git"
  commit
}

# take DIRECTORY...: replaces the directories of the same names here.
take() { rm -rf "${@##*/}" && cp -r "$@" .; }
# approve_release FILE: both people approve the request that the file links to.
approve_release() {
  id=$(grep -oP -m 1 '"https://console.example.org/#/request/\K[0-9a-f]{64}' "$1") || fail "no link: $(excerpt "$1")"
  for name in ben cy; do follow Approve "s/countersign approve/at_terminal approve --yes/; s/ben.card/$name.card/"; done
}
approve_indexes() {
  id=$(cs inbox --card ben.card | awk '$2 == "open" { print $1 }')
  for name in ben cy; do must cs approve "$id" --card $name.card --document signed --yes; done
}
check_release() {
  follow Check
  must test -x signed/app.exe
  must cosign verify-blob-attestation --key keys/provenance.pem --insecure-ignore-tlog --type slsaprovenance1 --bundle signed/app.intoto.sigstore.json dist/app.tar.gz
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
  for job in build sign-ask; do must gitlab $job; done
  take "$artifacts/sign-ask/dist"
  jq '.countersign[].external_link.url' "$artifacts/sign-ask/countersign-links.json" >asked
  approve_release asked
  for job in sign-collect publish; do must gitlab $job; done
  take "$work"/published/{signed,evidence}
  follow Check

  pipeline=2
  rm -r "$project/.gitlab-ci-local" "$work/pipeline.yml" rpmdb
  block "$root/deploy/docs/reference/ci-jobs.md" .gitlab-ci.yml >"$project/.gitlab-ci.yml"
  commit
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
  header=$(curl -sSf -H 'Authorization: Bearer mock' "$issuer/token" | jq -r '.value | split(".")[0]')
  none 'a token is in' grep -rlF "$header." "$work"/{jobs.log,artifacts,published} "$project" "$COUNTERSIGN_HOME"
}

mkdir "$work"/{step,gnupg}
cd "$work/step"
export COUNTERSIGN_HOME=$PWD/home COUNTERSIGN_PIN_FILE=$PWD/pin GNUPGHOME=$work/gnupg
for part in start_issuer make_ring make_release make_project "on_$system" no_token_is_kept; do
  $part
  say "ok: $part, at $SECONDS s"
done
jobs -pr | xargs -r kill
stop_command_server
