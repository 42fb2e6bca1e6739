# shellcheck shell=bash disable=SC2154 # sites.sh sets the variables.
# A CI job on the host runner signs a release with the keys packages and code of sites-combined.sh.
repository_host=http://127.0.0.1:7900
issuer=$repository_host/_services/token
# A check with two releases at once gives each a runner.
runner=runner

# Only an issuer on loopback may use plain HTTP. So each host that asks the mock gets its own, and all have one key.
# start_issuer HOST...
start_issuer() {
  local host
  for host; do
    MOCK_GITHUB=1 MOCK_CLIENT=$(compgen -G "$root/deploy/target/countersign-client-*.zip") MOCK_PORT=${repository_host##*:} MOCK_KEY=$(on runner 'cat issuer.key') nsenter --target "$(host_init "$host")" --net --pid \
      setsid --fork node "$root/deploy/acceptance/web/mock-issuer.js" "${commit_file:-4b825dc642cb6eb9a060e54bf8d69288fbee4904}" v2.4.0 >/dev/null 2>&1 3>&-
  done
  for host; do until_true 60 on "$host" "exec 3<>/dev/tcp/127.0.0.1/${repository_host##*:}"; done
}

# Its list is shorter than the set-up's, so that a release needs no real packages.
equip_runner() {
  local file
  for file in to-commit/keys/{packages.asc,code.pem} vendor.pem; do send ada "$file" "$runner"; done
  on "user@$runner" 'cat >signing.conf' <<'END'
from = dist
sign = [
  { files = "*.tar", as = openpgp, key = packages }
  { files = "*.bin", as = cms, key = code, certificate = code.pem }
]
END
}

# ci_job WAIT: asks for the release or collects it, from an empty home.
ci_job() {
  quick "$runner" "rm -rf .countersign && ACTIONS_ID_TOKEN_REQUEST_URL='$issuer/token?job' ACTIONS_ID_TOKEN_REQUEST_TOKEN=mock \
    countersign sign --list signing.conf --connection team.connection --wait $1" >"$typed_log" 2>&1
}
# build_release NAME HOST...
build_release() {
  local host
  for host in "${@:2}"; do
    on "user@$host" "rm -rf dist signed evidence signing.conf.pending && mkdir dist && echo 'archive $1' >dist/app.tar && echo 'firmware $1' >dist/app.bin"
  done
}
# approve_release NAME: a job asks for a new release, and the approvers approve what they have built themselves.
approve_release() {
  local code=0
  build_release "$1" "$runner" "${approvers[@]}"
  ci_job 0 || code=$?
  [[ $code = [45] ]] || fail "exit $code of the job that asks: $(tail -n 15 "$typed_log")"
  grep -oxE '[0-9a-f]{64}' "$typed_log" >"$work/$runner.release"
  compare_and_approve
}
compare_and_approve() {
  local host
  for host in "${approvers[@]}"; do
    compared=dist approve_as "$host" "$(<"$work/$runner.release")" || fail "$host cannot approve the release: $(tail -n 15 "$typed_log.$host")"
  done
}
# A later job collects the release. Its evidence verifies, and gpgv and openssl accept it.
collect_release() {
  local there
  there=$(host_path "$runner" /home/user)
  ci_job 2m || fail "exit $? of the job that collects: $(tail -n 15 "$typed_log")"
  gpg --homedir "$work" --dearmor <"$there/packages.asc" >"$work/$runner.gpg"
  {
    quick "$runner" 'countersign verify --list signing.conf --ring team.connection --require compared=2 --require tag=v2.4.0 &&
      openssl cms -verify -binary -inform DER -in signed/app.bin.p7s -content dist/app.bin -CAfile vendor.pem -purpose any' &&
      gpgv --keyring "$work/$runner.gpg" "$there/signed/app.tar.asc" "$there/dist/app.tar"
  } >"$typed_log" 2>&1 || fail "the release does not verify: $(tail -n 15 "$typed_log")"
}
# ship_release NAME
ship_release() {
  approve_release "$1"
  collect_release
}
