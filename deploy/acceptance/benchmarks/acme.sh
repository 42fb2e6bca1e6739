#!/usr/bin/env bash
# A benchmark, not a check: certificates by http-01 from a 2-of-3 ring with 2048-bit keys, beside pebble without its delays.
# Needs pebble. CERTIFICATES changes how many the ring issues (default 10,000). With --memory, it measures only the heap, without a ring.
#
# One client program orders from each server in turn, for five rounds. The ring has three validators, and a certificate takes three
# steps: each validator checks the challenge, each clears the request, and the ring signs. The wait for the first OCSP response is not timed.
# shellcheck source=deploy/acceptance/scenarios/library.sh
. "$(dirname "$0")/../scenarios/library.sh"
unset COUNTERSIGN_CLIENT_OPTS
cd "$work"
if [ "${1:-}" = --memory ]; then
  late_jit=(-XX:MarkSweepDeadRatio=0 -XX:MarkSweepAlwaysCompactCount=1)
  test_program acme.internal.AcmeMemory "$work/store"
  exit
fi
acme=$(free_address) pebble=$(free_address) resolver=$(free_address) challenges=$(free_address)
servers=()
undo() { kill "${servers[@]}"; }

pebble-challtestsrv -dns01 "$resolver" -management "$(free_address)" -http01 '' -https01 '' -tlsalpn01 '' -defaultIPv4 127.0.0.1 -defaultIPv6 '' >dns.log 2>&1 &
servers+=($!)
must openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -subj /CN=localhost -keyout tls.key -out tls.pem
jq -n --arg at "$pebble" --argjson port "${challenges#*:}" '{pebble: {listenAddress: $at, certificate: "tls.pem", privateKey: "tls.key", httpPort: $port}}' >pebble.json
PEBBLE_VA_NOSLEEP=1 PEBBLE_WFE_NONCEREJECT=0 PEBBLE_AUTHZREUSE=0 pebble -config pebble.json -dnsserver "$resolver" >pebble.log 2>&1 &
servers+=($!)

must "$countersign" up --machines --acme --bits 2048 --devices 3 --threshold 2 --heartbeat-sources 1 --wait 600
for file in "$nodes"/*/validator.conf; do printf 'resolver = "%s"\nhttp-port = %s\n' "$resolver" "${challenges#*:}" >>"$file"; done
"$countersign" serve acme --listen "$acme" >acme.log 2>&1 &
servers+=($!)
eventually grep -q 'certificates of key' acme.log
late_jit=()
test_program acme.internal.AcmeBenchmark "${challenges#*:}" "https://localhost:${acme#*:}/directory" "https://$pebble/dir" \
  "$nodes/../client/acme/acme" "${servers[-1]}" "${CERTIFICATES:-10000}" | tee rounds || fail "the client failed, as it says above. Countersign logged: $(excerpt acme.log)"
for node in "$nodes"/*; do say "${node##*/}: $(ps -o rss=,time= -p "$(pid_of "${node##*/}")") (KiB resident, CPU time)"; done
say "server: $(ps -o rss=,time= -p "${servers[-1]}")"

# spread UNIT: prints the median and the range of the numbers on its input, of which there is one for each of the five rounds.
spread() { sort -g | awk -v unit="$1" '{ v[NR] = $1 } END { printf "%.2f %s, median of %d from %.2f to %.2f", v[(NR + 1) / 2], unit, NR, v[1], v[NR] }'; }
alone() { awk -v server="$1:" '$3 == server { print $(NF - 1) }' rounds; }
echo "ACME, order to certificate / pebble: $(paste <(alone countersign) <(alone pebble) | awk '{ print $1 / $2 }' | spread x); target 4.00" \
  "(Countersign $(alone countersign | spread ms); pebble $(alone pebble | spread ms))"
