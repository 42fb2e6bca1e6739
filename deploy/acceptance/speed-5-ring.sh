#!/usr/bin/env bash
# Measures a running ring, and plots it under increasing load. A missed goal is reported and is no failure, because this run is short.
# FULL=1 warms the ring up and measures longer.
. "$(dirname "$0")/lib.sh"
expect 0 "$countersign" up --machines 2>/dev/null
short=(--warm-up 100 --count 50 --seconds 4 --rounds 1 --files 50 --only cost,single,batch,coordinator,tail,serial,start)
[ "${FULL:-}" = 1 ] && short=()
expect 0 "$countersign" lab bench "${short[@]}" --plot "$work/load.svg" >"$work/rows" 2>"$work/talk"
sed 's/^/   | /' "$work/talk" "$work/rows"
for row in 'CPU of a parallel 3-of-5' 'single requests' 'a batch of'; do
  grep -Eq "^$row.*(PASS|FALLS SHORT).*turned away as Busy" "$work/rows" || fail "no row '$row' with a verdict"
done
grep -Eq "^arithmetic's share.*(PASS|FALLS SHORT)" "$work/rows" || fail "no row for arithmetic's share"
for row in 'signatures per second' 'resident memory' '99 of 100 latencies' 'latency of a serial 3-of-5' "a device's start" \
  "share of the coordinator's work" 'signatures at which' 'Java options'; do
  grep "^$row" "$work/rows" | grep -Evq 'PASS|FALLS SHORT' || fail "no row '$row' without a verdict"
done
[ "$(grep -o '<circle' "$work/load.svg" | wc -l)" = 21 ] || fail "the picture does not show seven loads"
if [ -n "${PICTURE:-}" ]; then cp "$work/load.svg" "$PICTURE"; fi
