#!/usr/bin/env bash
# A benchmark, outside CI: three coordinators that replicate their journal, against one. Needs root, ip, nft, curl and python3.
# Arguments are rows (default: all):
#   batch      the time of a whole 'sign' of FILES=1000 files. After a warm-up, the rings take turns ROUNDS=3 times, and the medians count
#   takeover   with STORED=100000 requests, the time from kill -9 or a freeze of the serving coordinator until one serves, and until a
#              'sign' that began at that moment has ended. The one coordinator is started again at once
#   repair     with as many requests, the share of the coordinators' CPU time that the reading of stored files takes during a batch, and the
#              time until a standby is whole after kill -9, with a sound journal and with a damaged one
# The first two rows also print the coordinators' peak resident memory. A missed aim is no failure.
#
# A ring is 2-of-3 with an RSA-2048 key, for which machines approve. Each node has a process with 256 MiB of heap and the quick compiler.
# A site is a device, its approvers' node and, in the ring with three, a coordinator. The client is at the site that serves at first.
# Whatever the other two sites send is delayed by ROUND_TRIP=20 ms. All share this machine's cores and disk.
[ -n "${OWN_NETWORK:-}" ] || OWN_NETWORK=1 exec unshare --net bash "$0" "$@"
# shellcheck source=deploy/acceptance/scenarios/library.sh
. "$(dirname "$0")/../scenarios/library.sh"
[ $# -gt 0 ] || set -- batch takeover repair
mkdir "$work/step" "$work/pids" "$work/logs"
cd "$work/step"

# The processes of a site have a group id of their own. Packets of the groups in the set 'far' take a detour through delay.py.
lay_detour() {
  ip link set lo up
  ip tuntap add detour mode tun
  ip link set detour up mtu 65535 txqueuelen 10000
  sysctl -qw net.ipv4.conf.detour.{route_localnet=1,accept_local=1} net.ipv4.conf.{all,detour}.rp_filter=0
  ip rule add pref 100 lookup local
  ip rule delete pref 0
  ip rule add pref 10 fwmark 1 lookup 7
  ip route add default dev detour table 7
  nft 'table ip sites { set far { type gid; }; chain out { type route hook output priority 0; meta skgid @far meta mark set 1; }; }'
  python3 "$root/deploy/acceptance/benchmarks/delay.py" detour "${ROUND_TRIP:-20}" &
  detour=$!
}
undo() {
  touch "$work/pids/all.stop"
  stop_command_server
  find "$work/pids" -type f ! -name '*.stop' -exec pkill -KILL -F {} \; || true
  [ -z "${detour:-}" ] || kill "$detour"
}
# group_of NODE
group_of() {
  case $1 in
    *basalt | *-2) echo "40${size}2" ;;
    *cobalt | *-3) echo "40${size}3" ;;
    *) echo "40${size}1" ;;
  esac
}

# A ring is named by its number of coordinators. Each has its own client.
ring() {
  size=$1
  use_ring "$work/$row-$size" local
  mapfile -t coordinators < <(cd "$nodes" 2>/dev/null && printf '%s\n' coordinator*)
}
# start_ring SIZE [JOURNAL]: the first coordinator begins with that journal.
start_ring() {
  local node site
  ring "$1"
  must cs ring create --machines --bits 2048 --devices 3 --threshold 2 --heartbeat-sources 0 --coordinators "$1"
  ring "$1"
  [ -z "${2:-}" ] || cp "$2" "$nodes/${coordinators[0]}/journal/events.journal"
  for node in "$nodes"/*; do
    node=${node##*/}
    run_node "$size-$node" setpriv --regid "$(group_of "$node")" --clear-groups "$countersign" node run --conf "$nodes/$node/node.conf"
  done
  await_whole
  for site in 1 2 3; do
    [ "40$size$site" = "$(group_of "$(serving)")" ] || nft add element ip sites far "{ 40$size$site }"
  done
}
end_ring() {
  local node
  for node in "$nodes"/*; do end_nodes "$size-${node##*/}"; done
  for node in 1 2 3; do nft delete element ip sites far "{ 40$size$node }" 2>/dev/null || true; done
}
pid() { cat "$work/pids/$size-$1"; }
# health COORDINATOR: prints its answer, and fails unless it serves.
health() {
  local keys=$nodes/../client/keys
  curl -sk --fail-with-body --max-time 2 --cert-type P12 --cert "$keys/tls.p12" --pass "$(cat "$keys/tls.passphrase")" \
    "https://127.0.0.1:$(sed -n 's/^ *api { host = "127.0.0.1", port = \([0-9]*\) }.*/\1/p' "$nodes/$1/node.conf")/v1/health"
}
# serving_but NAME: prints the coordinator that serves, and does not ask that one.
serving_but() {
  local name
  for name in "${coordinators[@]}"; do
    if [ "$name" != "$1" ] && health "$name" >/dev/null; then echo "$name" && return; fi
  done
  return 1
}
serving() { serving_but nobody; }
# Each coordinator serves or could take over, and has stored that all three vote.
is_whole() {
  local name
  for name in "${coordinators[@]}"; do
    health "$name" >answer || { grep -q 'answers for the ring' answer && ! grep -q 'not yet among' answer; } || return 1
    [ "$size" = 1 ] || [ "$(grep -ao 'coordinator-[123]' "$nodes/$name"/journal/raft/ratis/*/current/raft-meta.conf | sort -u | wc -l)" = 3 ] || return 1
  done
  serving && json 'all(.devices[]; .state == "up")' cs status
}
await_whole() { eventually is_whole; }

since() { awk "BEGIN { printf \"%.1f\n\", $EPOCHREALTIME - $1 }"; }
median() { sort -n "$1" | awk '{ value[NR] = $1 } END { print value[int(NR / 2) + 1] }'; }
ratio() { awk "BEGIN { printf \"%.2f\", $1 / $2 }"; }
# Prints the CPU seconds that each coordinator has used, and then those of the other nodes together.
cpu_times() {
  local node
  for node in "${coordinators[@]}"; do cat "/proc/$(pid "$node")/stat"; done | awk '{ print ($14 + $15) / 100 }'
  for node in "$nodes"/[!c]* "$nodes/cobalt"; do cat "/proc/$(pid "${node##*/}")/stat"; done | awk '{ sum += $14 + $15 } END { print sum / 100 }'
}
report_memory() {
  local name
  for name in "${coordinators[@]}"; do
    say "$name: at most $(awk '/^VmHWM/ { print int($2 / 1024) }' "/proc/$(pid "$name")/status") MiB resident (aim 512)"
  done
}

# batch SERIES FILES
batch() {
  local run n began
  run=batch-$(next batch)
  mkdir "$run"
  for n in $(seq "$2"); do echo "$run $n" >"$run/$n"; done
  cpu_times >cpu
  began=$EPOCHREALTIME
  must "$countersign" sign "$run"/* --wait 600
  since "$began" >>"$1"
  [ "$(find "$run" -name '*.sig' | wc -l)" = "$2" ] || fail "signatures are missing"
  say "$1: $(tail -n 1 "$1") s; CPU seconds of ${coordinators[*]} and the rest: $(cpu_times | paste - cpu | awk '{ printf "%.1f ", $1 - $2 }')"
}
row_batch() {
  local files=${FILES:-1000} n
  for n in 1 3; do start_ring $n && batch warm-up 300; done
  for _ in $(seq "${ROUNDS:-3}"); do
    for n in 1 3; do ring $n && batch with-$n "$files"; done
  done
  say "$files files: $(median with-3) s against $(median with-1) s: $(ratio "$(median with-3)" "$(median with-1)") times (aim 1.25)"
  for n in 1 3; do ring $n && report_memory && end_ring; done
}

# take_over SIGNAL: sets signed to the seconds until the signature.
take_over() {
  local victim process file began client served
  victim=$(serving) process=$(pid "$victim") file=$(document)
  # Of three, it stays away until another has taken over.
  [ "$size" = 1 ] || [ "$1" = STOP ] || touch "$work/pids/$size-$victim.stop"
  began=$EPOCHREALTIME
  kill "-$1" "$process"
  { cs sign "$file" --wait 120 >signing.log 2>&1 && since "$began" >signed; } &
  client=$!
  until_true 120 serving_but "$([ "$size" = 1 ] || echo "$victim")"
  served=$(since "$began")
  wait $client || fail "sign after SIG$1: $(cat signing.log)"
  signed=$(cat signed)
  say "with $size, after SIG$1 of $victim: one serves after $served s (aim 10), and the client has its signature after $signed s"
}
row_takeover() {
  local alone signed victim signal
  test_program coordinator.journal.FilledJournal "$work/filled" "${STORED:-100000}"
  say "${STORED:-100000} stored requests: $(du -m "$work/filled" | cut -f1) MiB"
  start_ring 1 "$work/filled"
  batch warm-up 50
  report_memory
  take_over KILL
  alone=$signed
  end_ring
  start_ring 3 "$work/filled"
  batch warm-up 50
  for signal in STOP KILL; do
    await_whole
    report_memory
    victim=$(serving)
    take_over $signal
    say "that is $(ratio "$signed" "$alone") times the wait for one coordinator's restart"
    # A deposed coordinator would restart anyway.
    [ $signal = KILL ] || kill -KILL "$(pid "$victim")"
  done
  mapfile -t coordinators < <(printf '%s\n' "${coordinators[@]}" | grep -vx "$victim")
  report_memory
  end_ring
}

# Prints the CPU seconds that the coordinators' scrubbers have used.
scrubbing_time() {
  local name
  for name in "${coordinators[@]}"; do cat "/proc/$(pid "$name")"/task/*/stat 2>/dev/null; done | awk '$2 == "(coordinator-scr)" { sum += $14 + $15 } END { print sum / 100 }'
}
votes_again() { json "all(.findings[]; .subject != \"coordinator $1\" or .state == \"advice\")" cs status && is_whole; }
# restart_standby [damaged]: prints the seconds until it is whole.
restart_standby() {
  local victim began
  victim=$(printf '%s\n' "${coordinators[@]}" | grep -vx "$(serving)" | sed -n 1p)
  [ $# = 0 ] || printf '\377\1' | dd of="$nodes/$victim/journal/events.journal" bs=1 seek=4000 conv=notrunc status=none
  began=$EPOCHREALTIME
  kill -KILL "$(pid "$victim")"
  [ $# = 0 ] || eventually grep -q 'has repaired its journal' "$work/logs/$size-$victim.log"
  eventually votes_again "$victim"
  since "$began"
}
row_repair() {
  local before sound damaged
  test_program coordinator.journal.FilledJournal "$work/stored" "${STORED:-100000}"
  start_ring 3 "$work/stored"
  batch warm-up 50
  before=$(scrubbing_time)
  batch scrubbed "${FILES:-1000}"
  say "meanwhile the three scrubbers used $(awk "BEGIN { print $(scrubbing_time) - $before }") CPU seconds, and $(scrubbing_time) since their start"
  sound=$(restart_standby)
  damaged=$(restart_standby damaged)
  say "with $(du -m "$work/stored" | cut -f1) MiB, a standby is whole after $damaged s if it must repair, against $sound s: $(ratio "$damaged" "$sound") times"
  end_ring
}

for row; do declare -F "row_$row" >/dev/null || fail "there is no row '$row': see the head of $0"; done
lay_detour
for row; do "row_$row"; done
