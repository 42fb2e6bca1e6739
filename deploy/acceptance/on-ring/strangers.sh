#!/usr/bin/env bash
# 900 silent connections to the cluster port of one of this ring's devices do not end it, and the ring signs meanwhile.
set -euo pipefail
node="$COUNTERSIGN_HOME/rings/local/nodes/amber"
fail() {
  printf '   FAILED: %s\n' "$*" >&2
  exit 1
}
port=$(sed -n 's/^listen { host = "127.0.0.1", port = \([0-9]*\) }.*/\1/p' "$node/node.conf")
[ -n "$port" ] || fail "amber does not listen on loopback"
before=$(cut -d' ' -f1 "$node/run/pid")

# The connections stay open until this script ends.
first=""
for _ in $(seq 900); do
  exec {connection}<>"/dev/tcp/127.0.0.1/$port" || fail "amber stopped accepting connections"
  first=${first:-$connection}
done
status=0
read -r -t 60 -u "$first" _ 2>/dev/null || status=$?
[ "$status" -lt 128 ] || fail "amber did not close the oldest connection"

echo "signed during a flood" >document
"$CS" sign document --wait 120 >/dev/null 2>sign.err || fail "sign: $(cat sign.err)"
if [ "$(cut -d' ' -f1 "$node/run/pid")" != "$before" ] || ! kill -0 "$before"; then
  fail "amber ended: $(tail -3 "$node/run/node.out")"
fi
echo "   amber kept running behind 900 silent connections, and the ring signed"
