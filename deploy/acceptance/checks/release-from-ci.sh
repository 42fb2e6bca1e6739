#!/usr/bin/env bash
# Follows docs/guides/sign-a-release-from-ci.md, with the files that `up --formats` writes.
# They are added to a project that has a pipeline, and ship releases in a row under locked keys, each in two rounds. At the end each release must still verify.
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
reference=$root/deploy/docs/reference/ci-jobs.md
repositories=$root/deploy/docs/sign/repositories.md
client=${CLIENT:-$(compgen -G "$root/deploy/target/countersign-client-*.zip")} || fail "there is no client archive: run 'mvn -Pdist -DskipTests package'"
project=$work/project
tags=()
# A shell or a runner that parsed these names would change them.
odd_tag="v2.4-\$(id)'\"<b>;é"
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
  MOCK_GITHUB=${system#gitlab} MOCK_CLIENT=$client node "$work/mock-issuer.js" "$work/commit" "$work/tag" >issuer.url 2>issuer.log 3>&- &
  eventually test -s issuer.url
  issuer=$(cat issuer.url) client_hash=$(sha256sum <"$client" | cut -c1-64)
  host=${issuer%/_services/token} github_issuer=$issuer gitlab_issuer=$issuer
}

# The project's own jobs have the usual names, and leave a line in $work/ran.
write_own_pipeline() {
  if [ "$system" = github ]; then
    mkdir -p .github/workflows
    cat >.github/workflows/ci.yml <<END
on: push
jobs:
  build: {runs-on: ubuntu-latest, steps: [run: echo build >>$work/ran]}
  publish: {needs: build, runs-on: ubuntu-latest, steps: [run: echo publish >>$work/ran]}
END
  else
    cat >.gitlab-ci.yml <<END
stages: [compile, deploy]
build: {stage: compile, script: echo build >>$work/ran}
publish: {stage: deploy, script: echo publish >>$work/ran}
END
  fi
}

# People approve each round after the command has ended.
make_ring() {
  local name round up=(up --one-process --bits 2048 --heartbeat-sources 0 --unlock request --people 'ada.enrol,ben.enrol,cy.enrol' --formats 'rpm,authenticode,openpgp,jar,dsse'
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
  says 0 'packages .*unlock request' cs status
  cp keys/trial-root.pem root.pem
  must keytool -importcert -noprompt -alias root -file root.pem -keystore roots.p12 -storepass changeit
  must keytool -importcert -noprompt -alias code -file keys/code.pem -keystore roots.p12 -storepass changeit
  must openssl req -verify -noout -in keys/code.csr
}

make_release() {
  local built=$work/built
  [ -d "$built" ] || make_rpms "$built" 3
  echo "Release $tag" >release.txt
  tar -czf "$built/app.tar.gz" release.txt
  tar -czf "$built/$odd_file" root.pem
  jar -cf "$built/app.jar" release.txt
  cp "$root/deploy/admin/src/test/resources/io/countersign/client/internal/formats/app.exe" "$built"
  chmod +x "$built/app.exe"
  cp "$root/deploy/admin/src/test/resources/io/countersign/client/internal/formats/setup.msi" "$built"
  jq -n --arg sha256 "$(sha256sum <"$built/app.tar.gz" | cut -c1-64)" '{_type: "https://in-toto.io/Statement/v1",
    subject: [{name: "app.tar.gz", digest: {$sha256}}], predicateType: "https://slsa.dev/provenance/v1", predicate: {}}' >"$built/app.intoto"
}

commit() {
  must git -C "$project" add .
  must git -C "$project" commit -m Release
  git -C "$project" rev-parse HEAD >"$work/commit"
}
# push_tag TAG: the next jobs are those of a new run, which publishes into a directory of its own.
push_tag() {
  tag=$1 tags+=("$1") pipeline=${#tags[@]}
  published=$work/published/$pipeline
  mkdir "$published"
  rm -rf "$project/.gitlab-ci-local" "$work/pipeline.yml" "$work"/artifacts/* rpmdb
  echo "$tag" >"$work/tag"
  echo "$pipeline" >"$project/number"
  cp "$project/indexes.conf" "$work/indexes-$pipeline.conf"
  make_release
  commit
}
make_project() {
  ring_fingerprint=$(awk -F'"' '/^record-0/ { print $2 }' ring.connection)
  mkdir -p "$project" "$work/published"
  echo 'console = "https://console.example.org"' >>signing.conf
  cp -r signing.conf indexes.conf ring.connection keys "$project"
  if [ "$system" = github ]; then
    cp -r .github "$project"
  else
    block "$reference" 'Add to .gitlab-ci.yml' >>.gitlab-ci.yml
    cp -r .gitlab-ci.yml .gitlab templates "$project"
  fi
  cat >"$project/Makefile" <<END
dist: ; cp -r $work/built dist
publish: ; cp -r dist signed evidence $work/published/\$(file <number)
END
  echo .gitlab-ci-local >"$project/.gitignore"
  must git -C "$project" init "--object-format=$([ "$system" = gitlab ] && echo sha256 || echo sha1)"
  must git -C "$project" config user.name Test
  must git -C "$project" config user.email test@example.org
  must git -C "$project" remote add origin "$host/acme/app.git"
  commit
}

branch_does_not_ask() {
  must "${system}_branch"
  [ "$(xargs <"$work/ran")" = 'build publish' ] || fail "the project's own jobs did not run: $(excerpt said)"
  lacks said 'make dist\|sign-ask'
  none 'a branch has asked' open_requests
}

open_requests() { cs inbox --card ben.card | awk '$2 == "open" { print $1 }'; }
# take DIRECTORY...: replaces the directories of the same names here.
take() { rm -rf "${@##*/}" && cp -r "$@" .; }
# approve_release FILE: both people approve the request that the file links to.
approve_release() {
  id=$(grep -oP -m 1 '"https://console.example.org/#/request/\K[0-9a-f]{64}' "$1") || fail "no link: $(excerpt "$1")"
  for name in ben cy; do follow Approve "s/countersign approve/at_terminal approve --yes/; s/ben.card/$name.card/"; done
}
approve_indexes() {
  id=$(open_requests)
  for name in ben cy; do follow Confirm "s/countersign approve/at_terminal approve --yes/; s/ben.card/$name.card/"; done
}
# add_repository_index WORKFLOW: adds a dnf repository to the release.
add_repository_index() {
  block "$repositories" indexes.conf | tee indexes.conf >"$project/indexes.conf"
  sed -i 's/^\( *\)tar -C dist/\1createrepo_c --no-database --general-compress-type=gz signed\n&/' "$1"
}
index_is_signed() { must gpgv --keyring ./packages.gpg signed/repodata/repomd.xml{.asc,}; }
# The last job has verified both rounds, and stock tools accept each file that it has published.
check_release() {
  take "$published"/{dist,signed,evidence}
  follow Check
  must test -x signed/app.exe
  must osslsigncode verify -CAfile root.pem -in signed/setup.msi
  must cosign verify-blob-attestation --key keys/provenance.pem --insecure-ignore-tlog --type slsaprovenance1 --bundle signed/app.intoto.sigstore.json signed/app.tar.gz
  must jarsigner -verify -strict -keystore roots.p12 -storepass changeit signed/app.jar
  must gpgv --keyring ./packages.gpg "signed/$odd_file.asc" "$work/built/$odd_file"
  [ "$(find signed -type f ! -name 'SHA256SUMS*' ! -name repomd.xml.asc | wc -l)" -eq "$(wc -l <signed/SHA256SUMS)" ] || fail "SHA256SUMS does not name each file"
}
both_rounds_are_whole() { [ "$(grep -c 'release [0-9a-f]* is whole' said)" -eq 2 ] || fail "the last job has not verified both rounds: $(excerpt said)"; }

on_github() {
  local workflow=$project/.github/workflows/signed-release.yml
  push_tag v2.4
  must github build
  mv said asked
  take "$work/artifacts/unsigned/dist"
  approve_release asked
  says 0 'Signed and verified' github collect
  absent "$published/signed"
  none 'an artifact has evidence' find "$work/artifacts" -name '*.evidence'
  take "$work/artifacts/indexes/signed"
  approve_indexes
  must github publish
  both_rounds_are_whole
  lacks said 'warning: '
  check_release

  add_repository_index "$workflow"
  must actionlint "$workflow"
  push_tag "$odd_tag"
  says 1 'not the pinned one' github build "s/$client_hash/$wrong_hash/"
  absent "$work/artifacts/unsigned"
  # shellcheck disable=SC2016 # The runner evaluates this.
  must github build 's/{step: ask}/{step: ask, note: "${{ github.ref_name }}"}/'
  mv said asked
  says 1 'still pending' github collect 's/step: collect/&, wait: 0/'
  absent "$published/signed"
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
  says 1 '2 people compared' github publish s/compared=2/compared=3/
  cp "$work/built/app.exe" "$work/artifacts/indexes/signed/setup.exe"
  says 1 'does not cover signed/setup.exe' github publish
  absent "$published/signed"
  rm "$work/artifacts/indexes/signed/setup.exe"
  must github publish
  check_release
  index_is_signed
}

# gitlab_second_round: runs the jobs after the first approval.
gitlab_second_round() {
  for job in sign-collect release-indexes indexes-ask; do must gitlab $job; done
  take "$project/.gitlab-ci-local/artifacts/indexes-ask/signed"
  approve_indexes
  must gitlab indexes-collect
  both_rounds_are_whole
  must gitlab release-publish
  check_release
}

on_gitlab() {
  local artifacts=$project/.gitlab-ci-local/artifacts
  push_tag v2.4
  for job in release-build sign-ask; do must gitlab $job; done
  take "$artifacts/sign-ask/dist"
  jq '.countersign[].external_link.url' "$artifacts/sign-ask/countersign-links.json" >asked
  approve_release asked
  gitlab_second_round
  says 0 '^indexes-collect .* manual  *false' gitlab_ci_local --list

  block "$reference" .gitlab/signed-release.yml >"$project/.gitlab/signed-release.yml"
  add_repository_index "$project/.gitlab/signed-release.yml"
  push_tag "$odd_tag"
  must gitlab release-build
  says 1 'not the pinned one' gitlab sign-ask --input "client-sha256=$wrong_hash"
  must gitlab sign-ask
  says 1 'still pending' gitlab sign-collect --input wait=0s
  take "$artifacts/sign-ask/dist"
  jq '.countersign[].external_link.url' "$artifacts/sign-ask/countersign-links.json" >asked
  approve_release asked
  touch "$artifacts/sign-ask/ring.connection"
  says 1 'ring.connection differs from the commit' gitlab sign-collect
  rm "$artifacts/sign-ask/ring.connection"
  gitlab_second_round
  index_is_signed
}

# Checks what the generated workflow has published.
all_releases_verify() {
  local number
  for number in 1 2; do
    take "$work/published/$number"/{dist,signed,evidence}
    cp "$work/indexes-$number.conf" indexes.conf
    says 0 'is whole' cs verify --list signing.conf --ring ring.connection --require compared=2 --require "tag=${tags[number - 1]}"
    says 14 'is demanded' cs verify --list signing.conf --ring ring.connection --require "tag=${tags[2 - number]}"
  done
}

no_token_is_kept() {
  local header
  header=$(curl -sSf -H 'Authorization: Bearer mock' "$issuer/token" | jq -r '.value | split(".")[0]')
  none 'a token is in' grep -rlF "$header." "$work"/{jobs.log,artifacts,published} "$project" "$COUNTERSIGN_HOME"
}

mkdir "$work"/{step,gnupg}
cd "$work/step"
export COUNTERSIGN_HOME=$PWD/home COUNTERSIGN_PIN_FILE=$PWD/pin GNUPGHOME=$work/gnupg
for part in start_issuer write_own_pipeline make_ring make_project branch_does_not_ask "on_$system" all_releases_verify no_token_is_kept; do
  $part
  say "ok: $part, at $SECONDS s"
done
jobs -pr | xargs -r kill
stop_command_server
