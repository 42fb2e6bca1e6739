#!/usr/bin/env bash
# The console, ACME, published CRLs and the crypto service refuse what is past their limits in their usual heaps, directly and behind HAProxy.
# The ring signs afterwards. behind-proxy.sh does the same for the coordinator's API. Needs haproxy and python3.
# shellcheck source=deploy/acceptance/scenarios/library.sh
. "$(dirname "$0")/../scenarios/library.sh"
unset COUNTERSIGN_CLIENT_OPTS
cd "$work"
servers=()
undo() { kill "${servers[@]}"; }

must "$countersign" up --machines --acme --service --bits 2048 --devices 2 --threshold 2 --heartbeat-sources 0 --wait 600
acme=$(free_address) crls=$(free_address) console=$(free_address)
desk=$(basename "$(dirname "$(grep -lE '^ *role *= *"?agents' "$nodes"/*/node.conf | head -n 1)")")
eventually cs node configure "$desk" --console "https://localhost:${console#*:}"
stop_and_start_nodes "$desk"
"$countersign" serve acme --listen "$acme" >acme.log 2>&1 &
servers+=($!)
"$countersign" serve ca --key acme --listen "$crls" >ca.log 2>&1 &
servers+=($!)

answers() { curl -sS --insecure --noproxy '*' --output /dev/null "$1"; }
processes() { grep -H . "$nodes"/*/run/pid; }
# tries URL [TYPE]: the direct try fills the listener with unfinished heads, which only localhost can do without waiting for turns.
tries() {
  local limits=$root/deploy/acceptance/library/past-limits.py target=${1#*//} proxy direct
  target=${target%%/*} proxy=$(free_address)
  eventually answers "$1"
  printf '%s\n' defaults 'mode tcp' 'timeout connect 5s' 'timeout client 90s' 'timeout server 90s' \
    'listen tried' "bind $proxy" "server node ${target/localhost/127.0.0.1} source 127.0.0.2" >haproxy.cfg
  /usr/sbin/haproxy -db -f haproxy.cfg 3>&- &
  servers+=($!)
  eventually answers "${1/$target/$proxy}"
  python3 "$limits" 127.0.0.1 "$1" 1100 "${@:2}" >direct &
  direct=$!
  python3 "$limits" 127.0.0.1 "${1/$target/$proxy}" 8 "${@:2}" >proxied || fail "behind the proxy, a limit of $1 did not hold"
  wait $direct || fail "a limit of $1 did not hold"
  say "$1: $(sort direct | paste -sd,)"
}

eventually answers "https://localhost:${console#*:}/"
started=$(processes)
tries "https://localhost:${console#*:}/api/store"
tries "https://localhost:${acme#*:}/new-account" application/jose+json
tries "http://$crls/ocsp/acme" application/ocsp-request
tries "https://$(address service | tr ' ' :)/v1/logon"
[ "$(processes)" = "$started" ] || fail "a node has restarted: $(diff <(echo "$started") <(processes) | grep '^>')"
must kill -0 "${servers[@]}"
! grep -aq OutOfMemoryError ./*.log "$nodes"/*/run/node.log || fail "a server ran out of memory"
must cs sign "$(document)" --wait "$limit"
stop_command_server
