# shellcheck shell=bash disable=SC2154
# After three years switched off, the ring starts, signs nothing, and names the next step. One command renews its cards and certificates.
ring=$COUNTERSIGN_HOME/rings/embedded
set_clock $(($(date +%s) + 1095 * 86400))
must cs up --one-process --wait 600
says 3 'cards have expired.*countersign ring renew --all' cs sign "$(document)" --wait 60
says 0 'expiry: the cards of .* expired on .*countersign ring renew --all' cs status
says 1 'the TLS certificates of .* expired on .*countersign ring renew --all' cs doctor
says 3 '' cs member revoke cleo

# Cobalt stands for a node on another machine that is down: its keys cannot be read, and it misses the record.
stop_nodes cobalt
mv "$nodes/cobalt/keys" keys
says 0 'record [0-9]* of ring embedded' cs ring renew --all --wait "$limit"
renewal=$(newest "$ring"/client/records/*.jws)
request=$(entries coordinator | jq -r 'select(.kind == "signature-released") | .request' | tail -n 1)
mv keys "$nodes/cobalt/keys"
start_nodes cobalt
eventually test -f "$nodes/cobalt/records/${renewal##*/}"
starts=$(count amber 'node amber is starting')
stop_nodes amber
signs
lacks said warning
start_nodes amber
await_up amber
# That restart happened inside the ring's one process, in which each node keeps its own log.
must more amber 'node amber is starting' "$starts"
lacks "$nodes/basalt/run/node.log" 'node amber is starting'
says 0 'nodes run in ONE PROCESS' cs status
[ "$(processes_of_ring | wc -l)" -eq 0 ] || fail "a node has a process of its own"

# The only coordinator's key is replaced only by one that it provably holds.
must openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=coordinator -days 30 -keyout wrong.key -out wrong.pem
says 3 'no proof that it holds the key' cs ring renew coordinator --certificate wrong.pem --stolen
must cs ring renew coordinator --stolen --wait "$limit"

# The renewal's evidence verifies offline.
cp "$nodes/coordinator/journal/events.journal" journal
must cs audit evidence "$request" journal --output record.evidence
record=$(cat "$renewal")
printf %s "${record%.*}" >record
printf %s "${record##*.}" | jose b64 dec -i - >record.sig
says 0 "as 'renewal-[0-9]*-of-embedded'" cs verify record record.sig --evidence record.evidence --require key=swa
