#!/usr/bin/env bash
# curl verifies the coordinator at the address in client.conf, and HEAD and Allow work. Needs $CS and $COUNTERSIGN_HOME; starts in an empty folder.
set -euo pipefail
fail() {
  printf 'FAILED: %s\n' "$*" >&2
  exit 1
}
client="$COUNTERSIGN_HOME/rings/local/client"
address=$(sed -n 's/.*host = "\([^"]*\)", port = \([0-9]*\).*/\1:\2/p' "$client/client.conf")
"$CS" token certificates >coordinators.pem
(
  umask 077
  printf 'cert-type = P12\ncert = "%s"\npass = "%s"\n' "$client/keys/tls.p12" "$(cat "$client/keys/tls.passphrase")" >curl.conf
)
# call PATH [CURL OPTIONS]: the head of the answer goes to the file "head".
call() {
  curl -sS --noproxy '*' --max-time 120 --config curl.conf --cacert coordinators.pem -D head -o body "${@:2}" "https://$address$1" ||
    fail "curl cannot call $1"
}

call /v1/keys/main/public.pem
grep -q 'BEGIN PUBLIC KEY' body || fail "no key: $(cat head body)"
call /v1/openapi.json --head
grep -q '^HTTP/1.1 200' head || fail "HEAD: $(cat head)"
call /v1/status -X DELETE
grep -q '^Allow: GET, HEAD' head || fail "DELETE: $(cat head)"
echo "curl verifies the coordinator at $address"
