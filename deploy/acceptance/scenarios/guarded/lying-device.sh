# shellcheck shell=bash disable=SC2154
# A device lies in another way for each request. Every request is signed, the liar is named by proof, and no other device is.
# Emerald is still down, so the liar is often chosen.
requests=10
[ -z "${FULL:-}" ] || requests=60
run_test_build cobalt "liar $seed"
await_up cobalt
modes=(serial parallel)
# The coordinator avoids a slow device for a while, so only the requests that reach the liar count.
lies() { grep -cs '' "$nodes/cobalt/run/lies.txt" || true; }
has_lied_again() {
  signs --mode "${modes[$1 % 2]}"
  [[ $(lies) -ge $1 ]]
}
for n in $(seq $requests); do eventually has_lied_again "$n"; done
entries coordinator | jq -r 'select(.kind == "culprit-found") | .body.device' | sort | uniq -c >culprits
has culprits ' cobalt$'
[ "$(wc -l <culprits)" -eq 1 ] || fail "an honest device was blamed: $(cat culprits)"
say "cobalt lied $(wc -l <"$nodes/cobalt/run/lies.txt") times, and was named $(awk '{ print $1 }' culprits) times"
run_product cobalt
own_process emerald # Later steps send it signals.
start_nodes emerald
await_up "${devices[@]}"
