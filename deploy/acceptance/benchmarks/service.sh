#!/usr/bin/env bash
# A benchmark, not a check: 1 KiB encrypt calls over TLS with audit on, beside Vault's transit engine with a file audit device.
# Needs wrk, vault, curl, jq and python3, and temporary space for the two audit logs. CONNECTIONS, ROUNDS, WARM_UP and MEASURE
# (both in seconds) change the load. It fails if a call fails, and only reports a missed goal.
#
# wrk shares the cores, and sends JSON over 64 connections on loopback. After a warm-up, half of it in short rounds to warm the handshakes,
# the servers take turns for five rounds of 10 s. Latency includes each round's handshakes. The service syncs each call's audit entry before
# it answers. Vault runs in development mode, with storage in memory and the root token.
# shellcheck source=deploy/acceptance/lib.sh
. "$(dirname "$0")/../lib.sh"
# shellcheck source=deploy/acceptance/library/directories.sh
. "$root/deploy/acceptance/library/directories.sh"
for tool in wrk vault curl jq python3; do command -v $tool >/dev/null || fail "$tool is not in PATH: install it"; done
connections=${CONNECTIONS:-64} rounds=${ROUNDS:-5} warm_up=${WARM_UP:-60} measure=${MEASURE:-10}
declare -A url pid token field
cd "$work"
data=$(head -c 1024 /dev/urandom | base64 -w0)

cat >calls.lua <<'LUA'
wrk.method = "POST"
wrk.headers["Content-Type"] = "application/json"
wrk.headers["Authorization"] = "Bearer " .. os.getenv("TOKEN")
wrk.body = io.open(os.getenv("BODY")):read("*a")
local field, load = os.getenv("FIELD"), nil
good = 0
function setup(thread) load = thread end
function response(status, headers, body)
  if status == 200 and #body > 1365 and body:find(field, 1, true) then good = good + 1 end
end
function done(all, latency)
  local e, good = all.errors, load:get("good")
  io.write(string.format('{"calls":%d,"failed":%d,"seconds":%f,"p99":%f}\n', good,
    all.requests - good + e.connect + e.read + e.write + e.timeout, all.duration / 1e6, latency:percentile(99) / 1e3))
end
LUA

ticks() { awk '{ print $14 + $15 }' "/proc/${pid[$1]}/stat"; }
# round SERVER SECONDS: prints the calls a second, the server's CPU time per call in microseconds, and the 99th percentile in ms.
round() {
  local before
  before=$(ticks "$1")
  TOKEN=${token[$1]} BODY=$1.json FIELD=${field[$1]} wrk -t 1 -c "$connections" -d "$2" --timeout 30 -s calls.lua "${url[$1]}" >wrk.out
  tail -1 wrk.out | jq -ce --argjson cpu $((($(ticks "$1") - before) * 1000000 / $(getconf CLK_TCK))) \
    'select(.calls > 0 and .failed == 0) | {rate: (.calls / .seconds), cpu: ($cpu / .calls), p99} | map_values(round)' ||
    fail "calls to $1 failed: $(cat wrk.out)"
}
median() { jq -s "map(.$2) | sort | (.[(length - 1) / 2 | floor] + .[length / 2 | floor]) / 2" "$1.rounds"; }
ratio() { jq -n "$(median "$1" "$3") / $(median "$2" "$3") * 100 | round / 100"; }

"$countersign" up --machines --service --bits 2048 --devices 2 --threshold 2 --heartbeat-sources 0 --wait 300 >up.log 2>&1 || fail "up: $(cat up.log)"
origin=https://$(address service | tr ' ' :)
url[countersign]=$origin/v1/do
pid[countersign]=$(pgrep -f -- "$nodes/service/node.conf")
field[countersign]='"data"'
jq -cn --arg data "$data" '{op: "encrypt", from: "billing", to: "archive", type: "invoice", $data}' >countersign.json
logon() {
  jq -R '{name: "local:demo", password: .}' "$nodes/../client/service.password" |
    curl -fsS --noproxy '*' --cacert "$nodes/service/service/tls.pem" --data @- "$origin/v1/logon" | jq -r .token
}

# Vault's cheapest set-up: storage in memory and the root token.
mkdir tls
port=$(free_port STREAM)
token[vault]=$(openssl rand -hex 16)
export VAULT_TOKEN=${token[vault]} VAULT_ADDR=https://127.0.0.1:$port VAULT_CACERT=$work/tls/vault-ca.pem no_proxy=127.0.0.1
VAULT_DEV_ROOT_TOKEN_ID=$VAULT_TOKEN vault server -dev-tls -dev-tls-cert-dir="$work/tls" -dev-no-store-token \
  -dev-listen-address="127.0.0.1:$port" >vault.log 2>&1 &
pid[vault]=$!
url[vault]=$VAULT_ADDR/v1/transit/encrypt/invoices
field[vault]='"ciphertext"'
jq -cn --arg plaintext "$data" '{$plaintext}' >vault.json
until_true 60 vault secrets enable transit
vault audit enable file "file_path=$work/vault-audit.log" >/dev/null
vault write -f transit/keys/invoices >/dev/null

token[countersign]=$(logon)
# Short rounds, so that Java also compiles the code that accepts connections. Vault has no compiler to warm up.
round countersign $((warm_up / 2)) >/dev/null
for ((i = 0; i < warm_up / 2; i += 2)); do round countersign 2 >/dev/null; done
round vault "$measure" >/dev/null
for ((i = 1; i <= rounds; i++)); do
  token[countersign]=$(logon)
  for server in countersign vault; do
    round $server "$measure" >>$server.rounds
    say "round $i, $server: $(tail -1 $server.rounds)"
  done
done

say "medians of $rounds rounds of $measure s with $connections connections, beside $(vault version | cut -d, -f1); load $(cut -d' ' -f1 /proc/loadavg)"
for server in countersign vault; do
  say "$server: $(median $server rate) calls/s, $(median $server cpu) us of CPU per call, 99th percentile $(median $server p99) ms," \
    "at most $(awk '/^VmHWM/ { print int($2 / 1024) }' "/proc/${pid[$server]}/status") MiB resident"
done
say "Countersign has $(ratio countersign vault rate) times Vault's rate (goal: 1.5, under 512 MiB); Vault needs $(ratio vault countersign cpu) times its CPU per call"
say "Its 99th percentile is $(ratio countersign vault p99) times Vault's (goal: 1)"
kill "${pid[vault]}"
wait "${pid[vault]}" || true
