#!/usr/bin/env bash
# A benchmark, outside CI: the rate and attempts of a CI job's batch. Needs jose, jq and rpm. Arguments are rows (default: all):
#   fresh   100 files as the first work of restarted nodes, against a stored requester
#   large   1,000 files, against a stored requester
#   small   100 files, against a stored requester; medians of ROUNDS runs (default: 3)
#   load    three jobs at once, against one. Each has 512 files, and so alone fills the coordinator's 64 places
#   tenth   three jobs of 64 files, against the best of lighter loads, while devices and coordinator share a tenth of one core
#   real    100 RPMs under a locked and refreshed key of each type, collected after two people have approved; RSA has 3072 bits
# FILES replaces every count, and UP adds options of 'up', such as '--compilers both'.
#
# The ring is 2-of-3, with a process for each node. Except in 'real', machines approve for an RSA-2048 key. A time is that of whole commands,
# and attempts are counted in the coordinator's log. An unsigned file is a failure, and a missed goal is not.
# shellcheck source=deploy/acceptance/scenarios/library.sh
. "$(dirname "$0")/../scenarios/library.sh"
# shellcheck source=deploy/acceptance/library/rpm.sh
. "$root/deploy/acceptance/library/rpm.sh"
unset COUNTERSIGN_CLIENT_OPTS COUNTERSIGN_JAVA_OPTS NODE_JIT
[ $# -gt 0 ] || set -- fresh large small load tenth real
read -ra options <<<"--devices 3 --threshold 2 --wait 600 ${UP:-}"
approvers='ada bo' ring='' warm=''
mkdir "$work/step" "$work/people"
cd "$work/step"
must jose jwk gen -i '{"alg": "RS256", "kid": "trial"}' -o issuer.key
must jose jwk pub --set -i issuer.key -o issuer.jwks
pipeline=(member add-requester pipeline --no-oidc-bind-key --oidc-issuer https://localhost --oidc-keys issuer.jwks --oidc-claim repository=acme/app --yes)

# new_ring NAME OPTION...
new_ring() {
  [ -z "$ring" ] || must cs down
  ring=$1 warm=''
  use_ring "$work/ring-$(next ring)" local
  must "$countersign" up "${options[@]}" "${@:2}"
  share_connection
  jq -n --arg aud "countersign:$(fingerprint amber)" '{$aud, iss: "https://localhost", repository: "acme/app", iat: (now | floor), exp: (now + 7200 | floor)}' |
    jose jws sig -I- -k issuer.key -s '{"protected": {"kid": "trial"}}' -c -o job.token
}
machines() {
  [ "$ring" != machines ] || return 0
  new_ring machines --machines --bits 2048 --heartbeat-sources 0
  must cs "${pipeline[@]}" --key main
  share_connection
}
warm_machines() {
  machines
  [ -n "$warm" ] || batches warm-up job 1 300
  warm=yes
}

stored() { "$countersign" sign "$@"; }
job() { env -u COUNTERSIGN_RING "$countersign" sign "$@" --connection "$work/people/ring.connection" --oidc-token-file job.token; }
attempts() { entries coordinator | grep -c '"kind":"attempt-planned"' || true; }
# measure SERIES FILES COMMAND...: appends files a second, and attempts for each file, to the series.
measure() {
  local before began
  before=$(attempts) began=$EPOCHREALTIME
  "${@:3}"
  awk "BEGIN { print $2 / ($EPOCHREALTIME - $began), ($(attempts) - $before) / $2 }" >>"$1.series"
}
sign_each() {
  local directory pid pids=()
  for directory in in/*; do
    "$1" "$directory"/* --wait 600 >"$directory.log" 2>&1 &
    pids+=($!)
  done
  for pid in "${pids[@]}"; do wait "$pid" || fail "$1: $(tail -n 3 in/*.log)"; done
}
# batches SERIES stored|job COMMANDS FILES: the commands run at once, each with so many new files.
batches() {
  local files=${FILES:-$4} run n
  rm -rf in
  for _ in $(seq "$3"); do
    run=$(next batch)
    mkdir -p "in/$run"
    for n in $(seq "$files"); do echo "$run $n" >"in/$run/$n"; done
  done
  measure "$1" $(($3 * files)) sign_each "$2"
  [ "$(find in -name '*.sig' | wc -l)" = $(($3 * files)) ] || fail "signatures are missing"
}
# Prints the median rate and the mean attempts of a series.
summary() { sort -n "$1.series" | awk '{ rate[NR] = $1; sum += $2 } END { print rate[int(NR / 2) + 1], sum / NR }'; }
# report TITLE SERIES CONTROL GOAL
report() {
  say "$1: $(echo "$(summary "$2") $(summary "$3") $4" |
    awk '{ printf "%.2f (goal %s); %.1f against %.1f files a second; %.2f against %.2f attempts a file (goal 1.05)", $1 / $3, $5, $1, $3, $2, $4 }')"
  rm ./*.series
}

row_fresh() {
  machines
  for who in stored job; do
    must cs down
    must "$countersign" up "${options[@]}"
    batches $who $who 1 100
  done
  warm=''
  report "fresh nodes, job to stored requester" job stored 0.9
}
# compare FILES ROUNDS
compare() {
  warm_machines
  for _ in $(seq "$2"); do
    for who in job stored; do batches $who $who 1 "$1"; done
  done
  report "${FILES:-$1} files, job to stored requester" job stored 0.9
}
row_small() { compare 100 "${ROUNDS:-3}"; }
row_large() { compare 1000 1; }
row_load() {
  warm_machines
  batches one job 1 512
  batches three job 3 512
  report "three jobs to one" three one 0.8
}

# throttle PID...: lets the processes run for 10 ms in each 100, as a container's CPU quota does, but without privileges.
throttle() {
  while [ -p pause ] && kill -STOP "$@"; do
    read -rt 0.09 || true
    kill -CONT "$@"
    read -rt 0.01 || true
  done <>pause
}
row_tenth() {
  local node pid pids=() cores throttler
  warm_machines
  cores=$(taskset -pc $$ | awk '{ print $NF }')
  for node in coordinator amber basalt cobalt; do pids+=("$(pid_of $node)"); done
  for pid in "${pids[@]}"; do must taskset -apc "${cores%%[,-]*}" "$pid"; done
  mkfifo pause
  throttle "${pids[@]}" &
  throttler=$!
  batches light job 1 31 # Below 32 files, a client keeps 8 in progress.
  batches light job 1 64
  batches three job 3 64
  rm pause
  wait $throttler
  for pid in "${pids[@]}"; do must taskset -apc "$cores" "$pid"; done
  sort -n light.series | tail -n 1 >best.series
  report "a tenth of a core, three jobs to the best lighter load" three best 0.8
}

row_real() {
  local files=${FILES:-100} key name id
  new_cards ada bo cy
  cheapen ada bo cy
  new_ring people --unattended --people "$(printf '%s\n' "$work"/people/*.enrol | paste -sd,)"
  approved key add ed --type ed25519 --as openpgp --yes
  finished key settings main --unlock request --yes
  approved key refresh main ed --yes
  approved "${pipeline[@]}" --key main,ed
  share_connection
  for key in main ed; do
    soon 0 "key $key, unlock request; locked" cs status --all
    approved key public $key --as openpgp --user-id ring@example.org -o $key.asc
    for who in job stored; do
      rm -rf in
      must make_rpms in "$files" "$key $who"
      says '[45]' '' $who in/*.rpm --as rpm --key $key --wait 0
      id=$(grep -oE '\b[0-9a-f]{64}\b' said | tail -n 1)
      for name in $approvers; do must at "$name" approve "$id" --document in --yes; done
      measure $who "$files" must $who in/*.rpm --as rpm --key $key --wait 600
      must rpm_accepts $key.asc in/*signed*.rpm
    done
    report "$files RPMs with people and the key $key, job to stored requester" job stored 0.9
  done
}

for row; do declare -F "row_$row" >/dev/null || fail "there is no row '$row': see the head of $0"; done
for row; do "row_$row"; done
