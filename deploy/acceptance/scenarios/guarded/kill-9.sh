# shellcheck shell=bash disable=SC2154
# A device, its message server or the coordinator is killed at one write to its log or journal: before it, after it, or after its sync.
# When a device is killed only t run, so it cannot be replaced. Each request gets its signature, and no device logs two answers for one attempt.
cases=(
  'coordinator parallel 2 after-sync' 'coordinator serial 5 before-write' 'coordinator parallel 7 after-write'
  'amber parallel 1 after-write' 'amber serial 2 after-sync' 'amber-server parallel 1 before-write' 'cobalt serial 1 after-write'
)
if [ -n "${FULL:-}" ]; then
  cases=('coordinator '{parallel,serial}' '{1..12}' '{before-write,after-write,after-sync}
    {amber,amber-server,cobalt}' '{parallel,serial}' '{1..4}' '{before-write,after-write,after-sync})
fi
# A coordinator that restarts while another node is down makes the rest restart, so its cases come first.
turn_to_devices() {
  local node
  run_product coordinator
  await_up "${devices[@]}" ada dora felix
  stop_nodes dolomite emerald
  for node in amber amber-server cobalt; do run_test_build $node kill; done
}

killed=()
for case in "${cases[@]}"; do
  read -r node mode write point <<<"$case"
  [[ $node == coordinator || -e $work/pids/amber ]] || turn_to_devices
  await_up amber basalt cobalt ada dora
  echo "$write $point" >"$nodes/$node/run/kill"
  file=$(document)
  eventually cs sign "$file" --mode "$mode" --wait 60
  verifies "$file"
  # The node deletes the file before it dies. A request may need fewer writes than a case names.
  rm "$nodes/$node/run/kill" 2>/dev/null || killed+=("$node")
done
for node in amber amber-server cobalt coordinator; do [[ " ${killed[*]} " == *" $node "* ]] || fail "$node was never killed"; done
say "${#killed[@]} kills in ${#cases[@]} cases"

for device in amber basalt cobalt; do
  entries $device | jq -es 'map(select(.body.attempt? != null)) | group_by([.request, .body.attempt])
    | length > 0 and all(.[]; (map(.body.header // empty) | unique | length) < 2 and (map(.body.y // empty) | unique | length) < 2)' >/dev/null ||
    fail "$device answered one attempt in two ways"
done
no_own_process amber
run_product amber amber-server
end_nodes cobalt # The next step runs it.
start_nodes dolomite
await_up amber dolomite
