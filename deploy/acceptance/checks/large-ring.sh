#!/usr/bin/env bash
# A ring made by release 0.1.0, whose first record is longer than 1 MiB, renews its cards before any upgrade. It then gets keys that need
# several records, and absent nodes, terminals, evidence and audits follow. At last it upgrades. Of its 12 devices three run.
. "$(dirname "$0")/../lib.sh"
released="${RELEASES:?name the directory of the built releases}/0.1.0/deploy/bin/countersign"
ring="$COUNTERSIGN_HOME/rings/local"
undo() { [ "${status:-0}" -eq 0 ] || tail -n 8 "$work"/*.log >&3; }
said() { grep -q -- "$1" "$work/said.log" || fail "not said: $1"; }

idle=(d4 d5 d6 d7 d8 d9 d10 d11 d12)
first=$((10000 + $$ % 400 * 20))
port=$first
devices='' cards=''
for device in amber basalt cobalt "${idle[@]}"; do
  devices+="{ name = $device, address = \"127.0.0.1:$((++port))\" },"
  cards+="$device = [ $device-1, $device-2 ],"
done
# large_keys NAME: three 7-of-12 keys, which together do not fit into one record.
large_keys() {
  echo "{ name = $1, purpose = document, bits = 2048, threshold = 7, quorum = 2, modes = [ parallel, serial ] }"
  echo "{ name = $1-b, purpose = document, bits = 2048, threshold = 7, quorum = 2, modes = [ parallel ] }"
  echo "{ name = $1-c, purpose = document, bits = 2048, threshold = 7, quorum = 2, modes = [ parallel ] }"
}
small='bits = 2048, threshold = 2, quorum = 2, modes = [ parallel ], devices = [ amber, basalt, cobalt ]'
cat >"$work/ring.conf" <<END
version = 1, ring = local, valid-for = 825 days, lead = amber
devices = [ $devices ]
agents = [ { name = quay, address = "127.0.0.1:$((first + 13))", cards { $cards } } ]
coordinators = [ { name = coordinator, address = "127.0.0.1:$((first + 14))", api = "127.0.0.1:$((first + 15))" } ]
requesters = [ operator ]
keys = [
  { name = swa, purpose = admin, $small }
  { name = small, purpose = document, $small }
  $(large_keys main)
]
END
cat >"$work/keys.conf" <<END
version = 1, ring = local, lead = amber
keys = [
  { name = release, purpose = document, $small }
  $(large_keys bulk)
]
END
expect 0 "$released" ceremony run "$work/ring.conf" --accept-roster >"$work/said.log" 2>&1
[ "$(wc -c <"$ring/ring.jws")" -gt 1048576 ] || fail "record 0 is not longer than 1 MiB"
for terminal in approver offline; do
  mkdir -p "$work/$terminal/rings/local"
  cp -a "$ring/ring.jws" "$ring/client" "$work/$terminal/rings/local/"
done

declare -A pid
start() {
  "$1" node run --conf "$nodes/$2/node.conf" >>"$work/$2.log" 2>&1 &
  pid[$2]=$!
}
stop() {
  kill "${pid[$1]}"
  wait "${pid[$1]}" || true
}
for node in coordinator amber basalt quay; do start "$countersign" "$node"; done
echo "an early document" >"$work/early"
until_true 180 "$countersign" sign "$work/early" --key small --wait 60

# 1. No change fits into a record of version 1. Only a renewal need not wait for the upgrade.
expect 3 "$countersign" member revoke d12 2>"$work/said.log"
said "has version 1: run 'countersign ring upgrade'"
expect 3 "$countersign" key add "$work/keys.conf" 2>"$work/said.log"
[ -z "$(find "$nodes" -name 'bulk-*')" ] || fail "shares were dealt"
expect 0 "$countersign" ring renew --all --days 900 --wait 180 2>"$work/said.log"
said 'record 1 of ring local is active'
say "a revocation and new keys were refused, and the cards were renewed"

# 2. New keys arrive in two records; the next change is one small record; both commands can be repeated.
expect 0 "$countersign" key add "$work/keys.conf" --wait 180 2>"$work/said.log"
said 'record 2 and 1 more have to be approved'
expect 0 "$countersign" key add "$work/keys.conf" 2>"$work/said.log"
said 'record 3 of ring local already has this'
is_revoked() { "$countersign" member revoke d12 --wait 5 || [ -f "$ring/client/records/000004.jws" ]; }
until_true 180 is_revoked
[ "$(wc -c <"$ring/client/records/000004.jws")" -lt 8192 ] || fail "the revocation is not small"
# It stays pending, because the absent devices are enough for the 7-of-12 keys.
expect 4 "$countersign" member revoke d12 --wait 1 2>"$work/said.log"
said 'record 4 of ring local \(is active\|already has this\)'
said 'key main could still sign without this change'
[ ! -e "$ring/client/records/000005.jws" ] || fail "a repeated command made a record"
say "four keys in two records, a revocation in $(wc -c <"$ring/client/records/000004.jws") bytes; repeated, neither makes a record"

# 3. A device that was absent catches up and signs with a new key; evidence and its log are verified offline.
stop basalt
start "$countersign" cobalt
echo "a document" >"$work/document"
expect 0 "$countersign" sign "$work/document" --key release --evidence --wait 180 >"$work/said.log" 2>&1
expect 0 "$countersign" verify "$work/document" "$work/document.sig" --evidence "$work/document.evidence" --require key=release >"$work/said.log" 2>&1
expect 0 "$countersign" audit verify "$nodes/cobalt" --witness "$nodes/coordinator" >"$work/said.log" 2>&1
say "the absent device caught up and signed; evidence and log are sound"

# 4. Terminals that still have record 0: one takes the files, at the other a person approves for a new key without any further step.
COUNTERSIGN_HOME="$work/offline" expect 0 "$countersign" ring take "$ring"/client/records/00000[1234].jws 2>"$work/said.log"
said 'record 4 of ring local'
# The key needs seven devices and two run, so the request stays open.
! "$countersign" sign "$work/document" --key bulk -o "$work/pending.sig" --wait 1 >"$work/said.log" 2>&1 || fail "two devices signed"
id=$(sed -n 's/^request \([0-9a-f]*\) is accepted$/\1/p' "$work/said.log")
COUNTERSIGN_HOME="$work/approver" expect 0 "$countersign" approve "$id" --yes \
  --card "$nodes/quay/keys/d4-1.p12" --pin-file "$nodes/quay/keys/d4-1.pin" >"$work/said.log" 2>&1
say "a terminal took the records from files, and an approver's fetched them by itself"

# 5. The upgrade waits until every node is known to read the newest records.
expect 5 "$countersign" ring upgrade --yes 2>"$work/said.log"
said 'can read them: .*d4, .*d11\.'
expect 0 "$countersign" ring upgrade --yes --confirm "$(IFS=, && echo "basalt,${idle[*]:0:8}")" --wait 180 2>"$work/said.log"
expect 0 "$countersign" sign "$work/document" --key release -o "$work/upgraded.sig" --wait 180 >"$work/said.log" 2>&1
say "the ring upgraded once its absent devices were confirmed, and signed"
