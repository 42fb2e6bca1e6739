#!/usr/bin/env bash
# Issue 6, item 4: the time of a partial signature shows nothing of the share above the control; and the drill finds the engine whose time does.
# 15 seconds; FULL=1 measures ten minutes at each size.
. "$(dirname "$0")/lib.sh"
sizes=2048
seconds=15
[ "${FULL:-}" = 1 ] && sizes="2048 3072 4096" && seconds=600
for bits in $sizes; do
  "$countersign" lab drill timing --bits "$bits" --seconds "$seconds" | sed 's/^/   | /' || fail "the time shows the share"
done
expect 6 "$countersign" lab drill timing --engine java --seconds 5 >"$work/java"
grep -q 'THE TIMING DEPENDS ON THE SHARE' "$work/java" || fail "BigInteger's difference must be found: $(cat "$work/java")"
say "no difference with this host's engine; BigInteger's was found"
