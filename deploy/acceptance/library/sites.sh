# shellcheck shell=bash
# Sourced by the checks that follow the manual on the hosts of hosts.sh: the sites fra, ams and par, and the people ada, ben, cy and dee.
# With NO_DEALER=1 the ring is made with --no-dealer.
# shellcheck source=hosts.sh
. "$(dirname "${BASH_SOURCE[0]}")/hosts.sh"
# shellcheck source=hosts-page.sh
. "$(dirname "${BASH_SOURCE[0]}")/hosts-page.sh"
# shellcheck source=jit.sh
. "$root/deploy/acceptance/library/jit.sh"
# shellcheck source=plain-ring.sh
. "$root/deploy/acceptance/library/plain-ring.sh"
# shellcheck disable=SC2034 # The checks use them.
guides=$root/deploy/docs/guides operate=$root/deploy/docs/operate
page=$root/deploy/acceptance/library/plain-ring.md

stage() { say "-- $1: at $SECONDS s, $(cpu_seconds) s of CPU"; }
has_dealer() { [ "${NO_DEALER:-}" != 1 ]; }
# openssl_check FILE: the command of plain-ring.md that verifies FILE.sig with main.pem.
openssl_check() {
  local command
  command=$(grep -o -m 1 "openssl $(has_dealer && echo dgst || echo pkeyutl) .*" "$page")
  echo "${command//release.txt/"$1"}"
}
# The pages show the key main as an RSA key.
key_variant() {
  if has_dealer; then
    cat
  else
    sed -E -e "/openssl dgst .* main.pem /{ s/openssl .* (\S+)$/$(openssl_check '\1')/; n; s/^Verified OK$/Signature Verified Successfully/ }" \
      -e '/ (swa +admin key|main +document) /s/RSA-\S+/Ed25519/'
  fi
}
page_variant() { key_variant; }

blank_host() {
  host_new "$1"
  host_user "$1" user
}

# Java's optimizing compiler would take more time than the nodes and commands.
spare_the_compiler() {
  printf '[Service]\nEnvironment="COUNTERSIGN_JAVA_OPTS=%s"\n' "${quick_jit[*]}" |
    on "$1" 'mkdir /etc/systemd/system/countersign@.service.d && cat >/etc/systemd/system/countersign@.service.d/jit.conf'
  echo "COUNTERSIGN_JAVA_OPTS=\"${late_jit[*]}\"" | on "$1" 'cat >>/etc/environment'
  on "$1" 'echo "Defaults env_keep += COUNTERSIGN_JAVA_OPTS" >/etc/sudoers.d/jit'
}
# install_once HOST...: installs the package on one host, of which these are copies.
install_once() {
  local host
  blank_host template
  cp "$root/deploy/target/countersign.deb" "$(host_path template /home/user)"
  follow 'apt install' template
  spare_the_compiler template
  host_off template
  for host; do
    host_new "$host" template
    followed["$(index_of 'apt install') $host"]=copied
  done
}

# A check that needs more than ring init writes replaces this.
amend_ring_file() { :; }
# open_table [OPTIONS]: the people make their cards, and Ada describes the ring with these options and waits for the sites.
open_table() {
  local host options=${1:-}
  has_dealer || options="${options/--bits 2048/} --no-dealer"
  follow 'card new'
  for host in ben cy dee; do send "$host" "$host.enrol" ada; done
  begin 'ring init' ada "$options --non-interactive"
  finish 'ring init' ada
  plain_ring_edit "$(has_dealer && echo rsa || echo ed25519)" | on user@ada 'sed -i -f - ring.conf'
  amend_ring_file
  begin 'ceremony table' ada
  values[HASH]=$(await 'ceremony table' ada 'join --site par --plan \K\w+(?= )')
  values[TABLE]=$(await 'ceremony table' ada 'join --site par .* --table \K\S+:7400')
}
close_table() {
  finish 'ceremony table' ada
  send ada '.countersign/ceremonies/team-*/team.connection' ben cy dee
}

# request_of TEXT: the id that a running command of Ada's prints.
request_of() { await "$1" ada '^request \K[0-9a-f]{64}'; }
first_signature() {
  await_up fra ams par
  follow 'key public'
  sign_and_verify
}
sign_and_verify() {
  follow '] echo'
  change 'countersign sign'
  follow '] openssl'
}
# change TEXT: runs a command of Ada's that two people approve.
change() {
  begin "$1" ada
  values[REQUEST]=$(request_of "$1")
  follow 'countersign approve'
  finish "$1" ada
}

status() { on user@ada 'countersign status --format json' 2>/dev/null; }
all_up() { [ "$(status | jq -r '[.devices[] | select(.state == "up") | .name] | sort | join(" ")')" = "$(printf '%s\n' "$@" | sort | xargs)" ]; }
# Each look starts Java, which would take the processor from the nodes.
all_up_or_pause() { all_up "$@" || ! sleep 3; }
await_up() { until_true 400 all_up_or_pause "$@"; }
# A standby that is not yet in the cluster says so after a semicolon.
role_at() { on "$1" "journalctl --unit countersign@$1-coordinator" | grep -E 'Starting up|this coordinator (stands by|is now the active one)' | tail -n 1; }
two_stand_by() { [ "$(for site in fra ams par; do role_at $site; done | grep -c 'answers for the ring, at [^ ;]*$')" -eq 2 ] || ! sleep 2; }

# ask FILE: the ring accepts a request, and one person approves it. complete FILE: with one more approval, that request is signed by the first key.
ask() {
  # Just after a restart the coordinator may not have heard the devices, and the request is accepted with exit code 5.
  patiently "[45]" "$1" ada "echo $1 >$1 && countersign sign $1 --wait 0"
  grep -oP -m 1 '^request \K[0-9a-f]{64}' "$work/$1.log" >"$work/$1.id"
  approve "$1" ben
}
approve() { patiently 0 "$1" "$2" "countersign approve $(cat "$work/$1.id") --card $2.card --connection team.connection"; }
# patiently STATUSES FILE HOST COMMAND: repeats the command while it reaches no coordinator.
patiently() {
  local status
  for _ in {1..20}; do
    status=0
    in_terminal "$3" "$4" "$work/$2.log" || status=$?
    [ "$status" -eq 2 ] || break
    sleep 3
  done
  [[ $status =~ ^$1$ ]] || fail "exit $status of $4: $(cat "$work/$2.log")"
}
is_signed() { on user@ada "countersign request download $(cat "$work/$1.id") --output $1.sig --wait 1m"; }
complete() {
  approve "$1" dee
  until_true 300 is_signed "$1"
  on user@ada "$(openssl_check "$1")" >/dev/null || fail "the signature of $1"
}
# test_signature FILE: stands for "sign a single file" in a guide's check. sites-combined.sh, whose ring has the key for that, replaces it.
test_signature() {
  ask "$1"
  complete "$1"
}
