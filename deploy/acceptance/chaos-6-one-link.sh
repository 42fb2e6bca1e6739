#!/usr/bin/env bash
# Issue 7: one node loses its link to the only coordinator for two minutes, and calls it unreachable for everybody. The others stay and sign.
# Needs root, ip and nft: the nodes are in network namespaces. SEED chooses the link; that of 6 is the coordinator's.
SEED=${SEED:-6}
. "$(dirname "$0")/lib.sh"
if [ "$(id -u)" != 0 ] || ! command -v nft >/dev/null || ! command -v ip >/dev/null; then
  say "SKIPPED: it needs root, ip and nft"
  exit 0
fi

"$countersign" lab drill chaos --faults cut --lasting 110 --at-once 1 --clients 2 --minutes 2 --seed "$seed" --output "$work/out" >"$work/said" 2>"$work/talk" ||
  fail "drill chaos: $(cat "$work/said")"
sed 's/^/   | /' "$work/said"
link=$(grep -m1 '"event":"fault"' "$work/out/history.jsonl")
case $link in *'no link with coordinator"'* | *'"victims":["coordinator"]'*) ;; *) fail "with this seed the coordinator keeps its links: $link" ;; esac
# Whoever is cut off is removed after a minute, and begins anew.
cut=$(sed 's/.*no link with \([a-z-]*\)".*"victims":\["\([a-z-]*\)"\].*/\1 \2/' <<<"$link" | tr ' ' '\n' | grep -vx coordinator)
ended=$(sed -n 's/.*"what":"\([a-z-]*\): ended .*/\1/p' "$work/out/history.jsonl" | sort | uniq -c | grep -vw "$cut" || true)
[ -z "$ended" ] || fail "nodes that kept their links had to restart: $ended"
say "$cut was cut off from the coordinator for 110 s; no other node restarted"
