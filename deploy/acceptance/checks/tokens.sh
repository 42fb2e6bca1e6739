#!/usr/bin/env bash
# Moves one device through three tokens and back: SoftHSM 2, tpm2-pkcs11 on swtpm through power cuts, and SoftHSM behind 'p11-kit server'
# as a network token that is withdrawn. Each failure must be named, change no secret file, and end without a restart.
# The device runs alone until the end, when its ring, which needs its shares, signs. A hot standby then takes over under a token of its own.
# shellcheck source=../lib.sh
. "$(dirname "$0")/../lib.sh"
# shellcheck source=../library/jit.sh
. "$root/deploy/acceptance/library/jit.sh"
# shellcheck source=../library/swtpm.sh
. "$root/deploy/acceptance/library/swtpm.sh"
cd "$work" || exit
umask 077
export COUNTERSIGN_CLIENT_OPTS=${late_jit[*]} COUNTERSIGN_JAVA_OPTS=${late_jit[*]}
softhsm=/usr/lib/softhsm/libsofthsm2.so
pin='only for this test'

must() { "$@" >out 2>&1 || fail "exit $? of $*: $(cat out)"; }
# protect SELECTOR LIBRARY [OPTION...]
protect() { must "$countersign" node protect amber --token "pkcs11:$1?module-path=$2" --token-pin-file pin --without-backup "${@:3}"; }
secret_files() { cat "$nodes"/amber/{keys,shares}/* | sha256sum; }
start() {
  before=$(secret_files)
  : >amber.log
  "$countersign" node run --conf "$nodes/amber/node.conf" >amber.log 2>&1 &
  device=$!
}
stop() {
  { kill -KILL "$device" && wait "$device"; } 2>/dev/null || true
  [ "$(secret_files)" = "$before" ] || fail "the device has changed its secret files"
}
logs() { (until_true 120 grep -qE "$1" amber.log) || fail "$(cat amber.log)"; }
opens_shares() { logs 'held by engine'; }
waits_because() { logs "amber waits for its token: .*$1"; }
# finds doctor|status CAUSE
finds() {
  "$countersign" "$1" --format json >findings.json 2>out || true
  jq -e --arg cause "$2" 'any(.findings[]; .cause == $cause and (.cure | length > 0))' findings.json >/dev/null
}
doctor_finds() { finds doctor "$1" || fail "doctor lacks $1: $(jq -c .findings findings.json; cat out)"; }
signs() {
  echo "$1" >"$1"
  must "$countersign" sign "$1" --wait 2m
  must openssl dgst -sha256 -verify main.pem -signature "$1.sig" "$1"
}
# follow TEXT: runs the commands of tokens.md that begin so, with the PINs for which they would ask.
follow() {
  local line lines
  lines=$(grep "^    $1" "$root/deploy/docs/setup/tokens.md") || fail "the page has no command '$1'"
  while read -r line; do must eval "$line" "${2:-}"; done <<<"$lines"
}

with_softhsm() {
  local -x SOFTHSM2_CONF=$work/softhsm2.conf
  mkdir soft
  echo "directories.tokendir = $work/soft" >softhsm2.conf
  must softhsm2-util --init-token --free --label soft --pin "$pin" --so-pin "$pin"
  must pkcs11-tool --module $softhsm --token-label soft --pin "$pin" --keypairgen --key-type rsa:2048 --label adopted --usage-decrypt
  protect 'token=soft;object=adopted' $softhsm
  mv soft soft.away && mkdir soft
  must softhsm2-util --init-token --free --label soft --pin "$pin" --so-pin "$pin"
  start
  waits_because 'wiped or replaced'
  doctor_finds token-replaced
  echo wrong | tee "$nodes"/amber/token-*.pin >/dev/null
  rm -r soft && mv soft.away soft
  waits_because 'refused the PIN in'
  doctor_finds token-wrong-pin
  cp pin "$nodes"/amber/token-*.pin
  opens_shares
  stop
  say "SoftHSM, with a key from pkcs11-tool: the device outlasts a replaced token and a wrong PIN"
}

is_locked_out() { tpm2_getcap properties-variable | has_line 'inLockout: *1'; }
power_cycle() { cut_power && power_on; }
# A power cut counts as a wrong guess only if the TPM was used since its start.
use_tpm() { must pkcs11-tool --module "$module" --token-label amber --pin "$pin" --list-objects; }
with_tpm() {
  local -x TPM2_PKCS11_STORE=$work/store TPM2_PKCS11_TCTI=$TPM2TOOLS_TCTI TPM2_PKCS11_BACKEND=esysdb
  local cuts module
  mkdir state store
  power_on
  follow module=
  follow pkcs11-tool "--so-pin '$pin' --new-pin '$pin'"
  # On a host, the kernel frees what the last program left in the TPM.
  tpm2_flushcontext --transient-object
  protect token=amber "$module" --token-env TPM2_PKCS11_BACKEND=esysdb
  for cuts in 1 2 3; do use_tpm && power_cycle; done
  is_locked_out || fail "three power cuts do not lock the TPM out"
  start
  waits_because locked
  doctor_finds token-locked
  follow tpm2_dictionarylockout
  opens_shares
  for cuts in {1..40}; do
    power_cycle
    if ((cuts <= 3 || cuts == 40)); then stop && start && opens_shares; else use_tpm; fi
  done
  stop
  say "tpm2-pkcs11: the device outlasts a lockout, and with the manual's setting $cuts power cuts"
}

serve_token() {
  SOFTHSM2_CONF=$work/softhsm2.conf p11-kit server --foreground --name "$work/socket" --provider $softhsm pkcs11:token=soft >server.log 2>&1 &
  server=$!
  until_true 30 test -S socket
}
withdraw_token() {
  { kill -KILL "$server" && wait "$server"; } 2>/dev/null || true
  rm -f socket
}
with_network_token() {
  serve_token
  protect token=soft /usr/lib/*/pkcs11/p11-kit-client.so --token-env "P11_KIT_SERVER_ADDRESS=unix:path=$work/socket"
  cut_power
  kill -STOP "$server"
  start
  waits_because 'did not answer'
  withdraw_token
  waits_because 'no token'
  doctor_finds token-absent
  serve_token
  opens_shares
  stop
  say "p11-kit: the device outlasts a token that hangs and is withdrawn"
}

rehearses() { "$countersign" ring rehearse || ! sleep 3; }
in_the_ring() {
  must "$countersign" up --wait 600
  "$countersign" key public main >main.pem
  signs present
  withdraw_token
  signs withdrawn
  ! "$countersign" ring rehearse >out 2>&1 || fail "a rehearsal passes without the token: $(cat out)"
  until_true 90 finds status token-absent
  signs noticed
  serve_token
  until_true 120 rehearses
  say "the ring signs while the token is withdrawn, which a rehearsal and status report"
}

watch_says() { (until_true 120 grep -qE "$1" watch.log) || fail "$(cat watch.log)"; }
with_hot_standby() {
  local -x SOFTHSM2_CONF=$work/spare.conf
  local card=(--card spare.card --pin-file pin) watch watcher
  local token=(--token "pkcs11:token=spare?module-path=$softhsm" --token-pin-file pin)
  mkdir spare
  echo "directories.tokendir = $work/spare" >spare.conf
  must "$countersign" card new spare "${card[@]}" --output spare.enrol
  must "$countersign" backup amber --standby spare.enrol --hot --accept-enrolments -o hot --yes --wait 2m
  watch=("$countersign" backup restore hot/amber.hot-standby "${card[@]}" --when-down 3 --no-refresh --yes --wait 2m)
  expect 3 "${watch[@]}" 2>watch.log
  watch_says 'plain files'
  "${watch[@]}" --without token >watch.log 2>&1 &
  watcher=$!
  watch_says 'WARNING: .* too few devices'
  { kill "$watcher" && wait "$watcher"; } || true
  expect 3 "$countersign" device add cobalt --yes --wait 5m 2>out
  grep -q 'amber had a token' out || fail "$(cat out)"
  must "$countersign" device add cobalt --without token --yes --wait 5m
  must "$countersign" backup amber --standby spare.enrol --hot --accept-enrolments -o hot --yes --wait 2m
  withdraw_token
  ! rehearses >out 2>&1 || fail "$(cat out)"
  until_true 90 finds status token-absent
  expect 5 "$countersign" device remove basalt --yes --wait 0 2>out
  grep -q 'outlast a restart' out || fail "$(cat out)"
  ! timeout 60 "${watch[@]}" "${token[@]}" >watch.log 2>&1 || fail "$(cat watch.log)"
  watch_says 'no token'
  must softhsm2-util --init-token --free --label spare --pin "$pin" --so-pin "$pin"
  "${watch[@]}" "${token[@]}" >watch.log 2>&1 &
  watcher=$!
  watch_says 'is current'
  mv spare spare.away && mkdir spare
  must "$countersign" node kill amber
  rm -r "$nodes/amber"
  watch_says 'cannot take over without its token'
  [ ! -e "$nodes/amber" ] || fail "the standby took over without its token"
  mv -T spare.away spare
  watch_says 'restored amber'
  wait "$watcher" || fail "$(cat watch.log)"
  ! grep -rl 'PRIVATE KEY' "$nodes/amber" || fail "the standby wrote plain keys"
  must "$countersign" node kill cobalt
  signs taken-over
  "$countersign" status --format json >status.json || true
  must jq -e '.deviceTokens[] | .device == "amber" and .state == "works" and (.description | test("spare"))' status.json
  say "a hot standby tries its token at the start, waits for it, and takes over under it"
}

without_token() {
  must "$countersign" down
  must "$countersign" node protect amber --off
  withdraw_token
  start
  opens_shares
  stop
  say "after --off the device needs no token"
}

echo "$pin" >pin
must "$countersign" ring create --machines --devices 2 --threshold 2 --bits 2048 --heartbeat-sources 0
with_softhsm
with_tpm
with_network_token
in_the_ring
with_hot_standby
without_token
