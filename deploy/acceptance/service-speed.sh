#!/usr/bin/env bash
# A benchmark, not a check: 1 KiB encrypt calls over TLS with audit on, beside Vault's transit engine with a file audit device.
# Needs h2load (Debian: nghttp2-client), curl, jq, and vault or $VAULT. CONNECTIONS, WARM_UP and MEASURE (seconds) change the load.
# shellcheck source=deploy/acceptance/lib.sh
. "$(dirname "$0")/lib.sh"
vault=${VAULT:-vault}
cd "$work"
data=$(head -c 1024 /dev/urandom | base64 -w0)

# rate URL BODY HEADER: prints the calls a second, and fails unless all succeeded.
rate() {
  h2load --h1 -c "${CONNECTIONS:-64}" --warm-up-time "${WARM_UP:-60}" -D "${MEASURE:-20}" -d "$2" \
    -H 'content-type: application/json' -H "$3" "$1" >load.txt
  grep -q ' 0 3xx, 0 4xx, 0 5xx' load.txt || fail "calls failed: $(cat load.txt)"
  sed -n 's/^finished in .*s, \([0-9]*\)[0-9.]* req\/s.*/\1/p' load.txt
}
peak() { awk '/^VmHWM/ { print int($2 / 1024) }' "/proc/$1/status"; }

"$countersign" up --service --bits 2048 --devices 2 --threshold 2 --heartbeat-sources 0 --wait 300 >up.log 2>&1 || fail "up: $(cat up.log)"
url=https://$(address service | tr ' ' :)
token=$(jq -R '{name: "local:demo", password: .}' "$nodes/../client/service.password" |
  curl -fsS --noproxy '*' --cacert "$nodes/service/service/tls.pem" --data @- "$url/v1/logon" | jq -r .token)
jq -cn --arg data "$data" '{op: "encrypt", from: "billing", to: "archive", type: "invoice", $data}' >ours.json
ours=$(rate "$url/v1/do" ours.json "authorization: Bearer $token")
say "Countersign: $ours calls/s, each synced to its log; at most $(peak "$(pgrep -f -- "$nodes/service/node.conf")") MiB"
expect 0 "$countersign" down >/dev/null

mkdir tls
VAULT_TOKEN=$(openssl rand -hex 16)
export VAULT_TOKEN VAULT_ADDR=https://127.0.0.1:${url##*:} VAULT_CACERT=$work/tls/vault-ca.pem no_proxy=127.0.0.1
VAULT_DEV_ROOT_TOKEN_ID=$VAULT_TOKEN "$vault" server -dev-tls -dev-tls-cert-dir="$work/tls" -dev-no-store-token \
  -dev-listen-address="${VAULT_ADDR#https://}" >vault.log 2>&1 &
server=$!
until_true 60 "$vault" secrets enable transit
"$vault" audit enable file "file_path=$work/vault-audit.log" >/dev/null
"$vault" write -f transit/keys/invoices >/dev/null
jq -cn --arg plaintext "$data" '{$plaintext}' >theirs.json
theirs=$(WARM_UP=3 rate "$VAULT_ADDR/v1/transit/encrypt/invoices" theirs.json "x-vault-token: $VAULT_TOKEN")
say "$("$vault" version | cut -d' ' -f1,2): $theirs calls/s; at most $(peak "$server") MiB"
kill "$server"
say "ratio: $(jq -n "$ours / $theirs * 100 | round / 100") (the goal is 1.5)"
