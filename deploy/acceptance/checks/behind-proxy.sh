#!/usr/bin/env bash
# CI jobs reach a ring through Debian's HAProxy with docs/examples/haproxy.cfg, and people use the direct port.
# Before that, strangers go past each limit of the listener on both ways.
# Needs root, haproxy, jose and jq. Each caller has its own loopback address, in a network of the check's own.
[ "${1:-}" = --inside ] || exec unshare --net --mount bash "$0" --inside
# shellcheck source=deploy/acceptance/scenarios/library.sh
. "$(dirname "$0")/../scenarios/library.sh"
ip link set lo up
mount -t tmpfs tmpfs /run
mkdir /run/haproxy
# The coordinator does not limit 127.0.0.1, so nobody here calls from it.
proxy=127.0.0.2 runners=127.0.0.3 stranger=127.0.0.4 people=127.0.0.5
ip route add local $proxy dev lo src $runners table local
approvers='ada bo'

make_ring() {
  new_cards ada bo cy
  cheapen ada bo cy
  must cs up --unattended --one-process --devices 3 --threshold 2 --bits 2048 --heartbeat-sources 0 --wait 600 \
    --people "$(printf '%s\n' "$work"/people/*.enrol | paste -sd,)"
  share_connection
  keep_public_key
  must jose jwk gen -i '{"alg": "RS256", "kid": "trial"}' -o issuer.key
  must jose jwk pub --set -i issuer.key -o issuer.jwks
  approved member add-requester pipeline --key main --no-oidc-bind-key --oidc-issuer https://localhost --oidc-keys issuer.jwks --oidc-claim repository=acme/app --yes
  jq -n --arg aud "countersign:$(fingerprint amber)" '{$aud, iss: "https://localhost", repository: "acme/app", iat: (now | floor), exp: (now + 3600 | floor)}' |
    jose jws sig -I- -k issuer.key -s '{"protected": {"kid": "trial"}}' -c -o job.token
}

answers() { curl -sS --insecure --interface "$1" --output /dev/null "https://${2:-$proxy}/v1/oidc-keys"; }
start_proxy() {
  api=$(awk -F'"' '/api =/ { print $2 }' "$work/people/ring.connection")
  sed -i "/^coordinator {/a proxies = [\"$proxy\"]" "$nodes/coordinator/node.conf"
  own_process coordinator
  stop_and_start_nodes coordinator
  await_up amber basalt cobalt
  ip route replace local 127.0.0.1 dev lo src $people table local
  sed "s/192.0.2.10:7443/$api source $proxy check/" "$root/deploy/docs/examples/haproxy.cfg" >"$work/haproxy.cfg"
  /usr/sbin/haproxy -db -f "$work/haproxy.cfg" 3>&- &
  eventually answers $runners
  must answers ::1 '[::1]'
  # Only a connection with a PROXY header is served from the proxy's address.
  ! answers $proxy "$api" 2>/dev/null || fail "the proxy's address was served without a header"
  eventually grep -aq "from $proxy, .* no PROXY header" "$nodes/coordinator/run/node.log"
  must json ".coordinators == [\"$proxy:443\"]" cs member connection --proxy $proxy
}

# The coordinator has its usual heap. Only localhost needs no turns, so only it can fill the listener with unfinished heads.
strangers_pass_the_limits() {
  local limits=$root/deploy/acceptance/library/past-limits.py started
  started=$(grep -ac 'Starting up' "$nodes/coordinator/run/node.log")
  python3 "$limits" 127.0.0.1 "https://$api/v1/sealed" 1100 || fail "directly, a limit did not hold"
  python3 "$limits" 127.0.0.6 "https://$proxy:443/v1/sealed" 8 || fail "behind the proxy, a limit did not hold"
  [ "$(grep -ac 'Starting up' "$nodes/coordinator/run/node.log")" = "$started" ] || fail "the coordinator has restarted"
}

proxy_counters() {
  python3 -c 'import socket; s = socket.socket(socket.AF_UNIX); s.connect("/run/haproxy/admin.sock"); s.send(b"show stat typed\n"); print(s.makefile().read())'
}
# The proxy denies connections of the stranger, and the coordinator names the stranger and not the proxy.
keep_proxy_busy() {
  python3 "$root/deploy/acceptance/library/busy-caller.py" $stranger $proxy 600 "$work" 3>&- &
  busy=$!
  soon 0 '^F.*[.]dcon[.].*:[1-9][0-9]*$' proxy_counters
  eventually json "any(.findings[]; tostring | contains(\"$stranger\"))" cs status
  must answers $runners
}

# Four jobs behind one address each sign a batch that is large enough for a client's most connections.
jobs_sign() {
  local run file pid pids=() job=(--connection local-ci.connection --oidc-token-file job.token)
  for run in job-{1..4}; do
    mkdir "$run"
    for file in "$run"/{1..64}.txt; do echo "$file" >"$file"; done
    approve "$(ask sign "$run"/*.txt "${job[@]}")" ada bo
  done
  for run in job-{1..4}; do
    "$countersign" sign "$run"/*.txt "${job[@]}" --wait "$limit" >"$run.log" 2>&1 &
    pids+=($!)
  done
  for pid in "${pids[@]}"; do wait "$pid" || fail "a job failed: $(tail -n 3 job-*.log)"; done
  for file in job-*/*.txt; do verifies "$file"; done
}

# Each job starts with calls that prove nothing. These must not add up to a limit for their address.
many_jobs_ask() {
  for _ in {1..50}; do ask sign "$(document)" --connection local-ci.connection --oidc-token-file job.token >/dev/null; done
}

a_person_pauses() {
  says 0 '^stopped: ' at cy pause --requester pipeline
  must kill -0 "$busy"
}

mkdir "$work/step"
cd "$work/step"
for part in make_ring start_proxy strangers_pass_the_limits keep_proxy_busy jobs_sign many_jobs_ask a_person_pauses; do
  $part
  say "ok: $part, at $SECONDS s"
done
jobs -pr | xargs -r kill
stop_command_server
