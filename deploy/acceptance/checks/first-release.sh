#!/usr/bin/env bash
# Four people and three empty hosts follow three-sites.md and sign-a-release-from-ci.md. act runs the workflow that the set-up has written,
# and no file is edited. On the way, a wrong PIN and an unconfirmed store are named before any key is made, and Ada's command is killed and repeated.
# No option asks for a protection, yet one person can pause the ring, and the release is signed while the serving coordinator's site is cut off.
# Needs root, `.ci/install --full`, and `mvn -Pdist -DskipTests package`.
# shellcheck disable=SC2034,SC2154 # The libraries set and read the variables.
# shellcheck source=../library/sites.sh
. "$(dirname "$0")/../library/sites.sh"
for part in sites-softhsm sites-backups sites-release sites-recommended rpm; do
  # shellcheck source=/dev/null
  . "$(dirname "$0")/../library/$part.sh"
done
# shellcheck source=../ci/runners.sh
. "$(dirname "$0")/../ci/runners.sh"
project=$work/project commit_file=$work/commit tag=v2.4.0 github_issuer=$issuer

# refused CAUSE OPTIONS: par's join fails with them, and leaves no file.
refused() {
  ! on user@par "sudo countersign ring join --site par --plan ${values[HASH]} --table ${values[TABLE]} $2" </dev/null >"$work/refused" 2>&1 ||
    fail "par has joined with: $2"
  has_line "$1" "$work/refused" || fail "the cause is not named: $(tail -n 5 "$work/refused")"
  [ -z "$(on par 'find /var/lib/countersign -type f ! -path "*/.ssh/*"')" ] || fail "par has files after a failed check"
}
join_after_mistakes() {
  on user@par 'umask 077 && echo wrong-pin >wrong.pin'
  refused 'without token,store' ''
  refused PIN "--token $(token_uri par) --token-pin-file wrong.pin --without store"
  refused 'Host key verification failed' "--without token --via 'ssh par@vault.example.org'"
  join_with_store
  stage "the sites have joined, with tokens and stores"
}

set_up() {
  local first
  first=$(await 'ceremony table' ada 'countersign approve \K\w{64}')
  pkill -KILL --ns "$(host_init ada)" --nslist pid --exact java
  wait "${running[$(output 'ceremony table' ada)]}" || true
  begin 'ceremony table' ada
  approve_first_record
  [ "${values[RECORD]}" = "$first" ] || fail "the repeated command has made another request"
  approve_public_files
  follow 'countersign status'
  on user@ada 'countersign ring protections --format json' >"$work/protections"
  jq -e '[.protections[].state] | unique == ["has"]' "$work/protections" >/dev/null || fail "not every protection: $(cat "$work/protections")"
  stage "$(count_until 'approve IDS') commands and two rounds of approvals have set up the ring"
}

# as_person PERSON ARGUMENTS PATTERN: the command succeeds with their card, and prints this.
as_person() {
  in_terminal "$1" "countersign $2 --card $1.card --connection team.connection" "$work/said" || fail "exit $? of $1's '$2': $(cat "$work/said")"
  has_line "$3" "$work/said" || fail "$1's '$2' does not say '$3': $(cat "$work/said")"
}

pause_and_resume() {
  as_person dee 'pause --all --reason drill' '^stopped: '
  expect 3 on user@ada 'date >paused.txt && countersign sign paused.txt --as openpgp --wait 0' >"$work/said" 2>&1
  has_line 'dee paused' "$work/said" || fail "the refusal does not name the pause: $(cat "$work/said")"
  as_person ben 'resume --all' '^still paused: '
  as_person cy 'resume --all' '^resumed: '
  stage "one person has paused the ring, and two have resumed it"
}

lose_serving_site() {
  local lost others
  lost=$(status | jq -er '.coordinator | rtrimstr("-coordinator")')
  mapfile -t others < <(printf '%s\n' fra ams par | grep -vx "$lost")
  host_cut "$lost"
  await_up "${others[@]}"
  stage "$lost, whose coordinator served, is cut off"
}

commit_files() {
  certify_code_key
  mkdir -p "$project" "$work/published"
  cp -r "$(host_path ada /home/user/to-commit)/." "$project"
  make_rpms "$work/built" 1
  tar -czf "$work/built/app.tar.gz" -C "$project" keys
  cp "$root/deploy/admin/src/test/resources/io/countersign/client/internal/formats/app.exe" "$work/built"
  printf 'dist: ; cp -r %s dist\npublish: ; cp -r dist signed evidence %s\n' "$work/built" "$work/published" >"$project/Makefile"
  git -C "$project" init --quiet
  git -C "$project" add .
  git -C "$project" -c user.name=Test -c user.email=test@example.org commit --quiet -m Release
  git -C "$project" rev-parse HEAD >"$commit_file"
}

release() {
  local person id
  start_issuer runner
  # shellcheck disable=SC2016 # For the inner shell.
  runner_place=(ip netns exec runner sh -c 'mount --bind "$0" /etc/hosts && exec "$@"' "$hosts/names")
  github build >"$work/build" || fail "the job build: $(tail -n 30 "$work/build")"
  id=$(grep -oP -m 1 'countersign approve \K\w{64}' "$work/build")
  for person in ben cy; do
    tar -C "$work/built" -c . | on user@$person 'mkdir dist && tar -C dist -x'
    in_terminal $person "countersign approve $id --card $person.card --connection team.connection --document dist" "$work/approved" ||
      fail "$person cannot approve: $(cat "$work/approved")"
  done
  github collect >"$work/collect" || fail "the job collect: $(tail -n 30 "$work/collect")"
  id=$(grep -oP 'countersign approve \K\w{64}' "$work/collect" | tail -n 1)
  for person in ben cy; do
    tar -C "$work/artifacts/indexes" -c signed | on user@$person 'tar -C dist -x'
    in_terminal $person "countersign approve $id --card $person.card --connection team.connection --document dist" "$work/approved" ||
      fail "$person cannot approve the checksums: $(cat "$work/approved")"
  done
  github publish >"$work/publish" || fail "the job publish: $(tail -n 30 "$work/publish")"
}

check_release() (
  cd "$work/published" || exit
  cp -r "$project"/{keys,signing.conf,indexes.conf,ring.connection} .
  on user@ada 'cat vendor.pem' >root.pem
  sed -n '/^## Check/,$p' "$guides/sign-a-release-from-ci.md" >"$work/check.page"
  unzip -q "$root"/deploy/target/countersign-client-*.zip
  PATH=$(echo "$PWD"/countersign-client-*/bin):$PATH GNUPGHOME=$work follow_page "$work/check.page"
)

# The custodians open a stored backup, which lets the store's owner prune.
prove_backup() {
  local file fingerprint prove piece
  file=$(on par@vault 'ls par-????????-*.backup | tail -n 1')
  on par@vault "cat $file" | on user@ben "cat >$file"
  fingerprint=$(on user@ben "grep -oP 'record-0 = \"\K\w+' team.connection")
  prove="countersign backup verify $file --ask --card ben.card --fingerprint $fingerprint"
  # The first round opens the file, and the second the admin key's lock.
  for piece in '' '--piece cy.piece'; do
    ! in_terminal ben "$prove $piece" "$work/proof" || fail "Ben's card alone has opened the backup"
    send ben proof.request cy
    in_terminal cy 'countersign backup release proof.request --card cy.card' "$work/released" || fail "$(cat "$work/proof" "$work/released")"
    send cy cy.piece ben
    on user@cy 'rm cy.piece'
  done
  in_terminal ben "$prove --piece cy.piece" "$work/proof" || fail "the proof: $(cat "$work/proof")"
  has_line 'countersign-store prune' "$work/proof" || fail "the proof allows no pruning: $(cat "$work/proof")"
}

prepare_hosts
describe_ring
join_after_mistakes
set_up
pause_and_resume
lose_serving_site
commit_files
release
check_release
stage "the generated workflow has signed a release without that site, and stock tools accept it"
prove_backup
stage "custodians have proved a backup"
