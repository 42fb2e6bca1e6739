# shellcheck shell=bash disable=SC2154
# A running device gets a message server. The three signers that are left then have one each, and pass serial hops to one another.
no_own_process cobalt # Both run inside the supervisor.
says 3 'names no unrevoked device' cs node add emerald-server --local --role message-server --yes
must cs node add cobalt-server --local --role message-server --yes
eventually more cobalt 'listening for the message server' 0
await_up cobalt

# passes_hops N: so many requests have passed through all three.
passes_hops() {
  signs --mode serial
  cat "$nodes"/*-server/log/log-*.jsonl | jq -es --argjson n "$1" 'map(select(.kind == "passed-in" and .body.from != "coordinator"))
    | group_by(.request) | map(select(length == 2)) | length >= $n'
}
# Only a request's first attempt has routes, and the cluster may still be settling.
eventually passes_hops 1
# A reshared key signs in the additive chain.
must cs key refresh main --yes
eventually passes_hops 2
stop_ring
