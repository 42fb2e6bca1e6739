#!/usr/bin/env bash
# Runs the chaos drill: it injects faults into a ring of real processes while documents are signed. By default, one drill of MINUTES=1.
# All nodes are on loopback; APART=1 gives each a network and a disk of its own, with the faults that need them: as root, and on a machine
# that may fail, for one was restarted while this ran, of which the cause is not known.
# FULL=1: one drill of a 2-of-4 ring, until DOCUMENTS=3000 were signed under FAULTS=300, among them every kind of change and restore.
# FULL=1, with APART=1: drills of MINUTES=4 until 1,000 documents were signed under 100 faults of ten kinds, then 30 power cuts.
. "$(dirname "$0")/lib.sh"

say "seed $seed"
full=${FULL:-}
minutes=${MINUTES:-$([ "$full" = 1 ] && echo 4 || echo 1)}
where=--loopback
[ "${APART:-}" = 1 ] && where=

# Faults of the network do what they say: asked with ping, in a network namespace of this script's own.
if [ -z "$where" ]; then
  mkdir "$work/links"
  unshare --net --mount java -Xmx64m -XX:+UseSerialGC -cp "$(test_classpath)" io.countersign.deploy.chaos.LinkFaults "$work/links" ||
    fail "a fault of the network is none"
else
  say "SKIPPED: faults of networks and disks, and whether they are real (APART=1, as root)"
fi

documents=0
faults=0
power=0
late=0
kinds="$work/kinds"
: >"$kinds"
drills=0
# drill NAME OPTION...: a drill that must lose nothing; adds up its figures.
drill() {
  local name=$1 history="$work/$1/history.jsonl"
  shift
  drills=$((drills + 1))
  # shellcheck disable=SC2086
  "$countersign" lab drill chaos --minutes "$minutes" --seed $((seed + drills)) --output "$work/$name" $where "$@" >"$work/said" 2>"$work/talk" || {
    tail -5 "$work/talk"
    cat "$work/said"
    fail "drill chaos with seed $((seed + drills))"
  }
  sed 's/^/   | /' "$work/said"
  documents=$((documents + $(grep -o '"event":"answered","request":"[0-9a-f]*"' "$history" | sort -u | wc -l)))
  faults=$((faults + $(grep -c '"event":"fault"' "$history")))
  power=$((power + $(grep -c '"event":"fault","kind":"power-cut"' "$history" || true)))
  late=$((late + $(sed -n 's/^.*, \([0-9]*\) late;.*/\1/p' "$work/said")))
  grep -o '"event":"fault","kind":"[a-z-]*"' "$history" | sort -u >>"$kinds"
}

if [ "$full" = 1 ] && [ -n "$where" ]; then
  minutes=${MINUTES:-120}
  drill first --documents "${DOCUMENTS:-3000}" --fault-count "${FAULTS:-300}" --devices 4 --at-once 3 --pause 1s
  if [ "$documents" -lt "${DOCUMENTS:-3000}" ] || [ "$faults" -lt "${FAULTS:-300}" ]; then
    fail "after $minutes minutes only $documents documents and $faults faults"
  fi
else
  drill first
fi
if [ "$full" = 1 ] && [ -z "$where" ]; then
  while [ "$documents" -lt 1000 ] || [ "$faults" -lt 100 ]; do
    [ "$drills" -lt 20 ] || fail "after 20 drills only $documents documents and $faults faults"
    drill "next-$drills"
  done
  [ "$(sort -u "$kinds" | wc -l)" -ge 10 ] || fail "fewer than ten kinds of faults: $(sort -u "$kinds")"
  [ $((late * 100)) -le "$documents" ] || fail "$late of $documents documents took longer than 30 s"
  while [ "$power" -lt 30 ]; do
    [ "$drills" -lt 40 ] || fail "after 40 drills only $power power cuts"
    drill "power-$drills" --faults power-cut
  done
fi
say "$documents documents signed under $faults faults of $(sort -u "$kinds" | wc -l) kinds ($power power cuts): none lost, doubled, differing or without its people; $late late"

# The judge can fail: the same drill with one thing altered.
altered() {
  rm -rf "$work/altered"
  cp -r "$work/first" "$work/altered"
  "$1" "$work/altered"
  local got=0
  "$countersign" lab drill judge "$work/altered" >"$work/said" || got=$?
  [ "$got" = 6 ] && grep -q "^FOUND $2" "$work/said" || fail "the judge does not find $2 ($1): exit $got, $(cat "$work/said")"
  say "altered by $1: $(grep -m1 "^FOUND $2" "$work/said" | cut -c1-110)"
}
other_signature() { printf x >>"$1/signatures/$(ls "$1/signatures" | head -1)"; }
cut_log() {
  local log="$1/logs/coordinator/log-000001.jsonl"
  head -4 "$log" >"$log.new" && mv "$log.new" "$log"
}
no_record() { rm "$1/records/000001.jws"; }
altered no_record UNVERIFIED
altered other_signature UNVERIFIED
altered cut_log UNRECORDED
