#!/usr/bin/env bash
# A benchmark, outside CI: what passes through the HTTP listeners, in this build and in another. The builds take turns.
#
#   listeners.sh CHECKOUT [PART...]    CHECKOUT is built with 'mvn package -DskipTests'. The parts are start, batch, service, acme and strangers.
#
# Each part runs a checkout's own benchmark in a short form, ROUNDS times (default: 2). It needs what those need.
# The results are ratios of medians, this build's figure divided by the other's.
# shellcheck source=deploy/acceptance/lib.sh
. "$(dirname "$0")/../lib.sh"
other=$(realpath "${1:?name another checkout}")
shift
[ $# -gt 0 ] || set -- start batch service acme strangers
rounds=${ROUNDS:-2}

# up_for_machines LAUNCHER OPTION...: before 0.9.0, machines approved by default, and 'up' had no option for it.
up_for_machines() {
  local machines=()
  [[ $("$1" up --help) != *' --machines '* ]] || machines=(--machines)
  "$1" up "${machines[@]}" --bits 2048 --heartbeat-sources 0 --wait 300 "${@:2}" >&2
}

# Each part takes a checkout, and prints lines of a figure's name and value.
# A coordinator's time until its API listens, and its resident memory after one signature.
start() {
  local launcher=$1/deploy/bin/countersign began listening
  up_for_machines "$launcher" --devices 2 --threshold 2
  for _ in 1 2 3; do
    "$launcher" node kill coordinator >&2
    listening=$(count coordinator '/v1 listens at') began=$EPOCHREALTIME
    "$launcher" node start coordinator >&2 &
    until more coordinator '/v1 listens at' "$listening"; do sleep 0.02; done
    awk "BEGIN { print \"start-seconds\", $EPOCHREALTIME - $began }"
    wait $!
    "$launcher" sign "$0" --force --output "$work/signature" --wait 60 >&2
    echo "coordinator-resident-kib $(ps -o rss= -p "$(pgrep -f -- "$nodes/coordinator/node.conf")")"
  done
  "$launcher" down >&2
  rm -r "$COUNTERSIGN_HOME"
}
batch() {
  local launcher=$1/deploy/bin/countersign began
  up_for_machines "$launcher" --devices 3 --threshold 2
  for run in warm-up 1 2; do
    rm -rf "$work/files" && mkdir "$work/files"
    for file in "$work"/files/{1..500}; do echo "$run $file" >"$file"; done
    began=$EPOCHREALTIME
    "$launcher" sign "$work"/files/* --wait 300 >&2
    [ $run = warm-up ] || awk "BEGIN { print \"batch-of-500-seconds\", $EPOCHREALTIME - $began }"
  done
  "$launcher" down >&2
  rm -r "$COUNTERSIGN_HOME"
}
service() {
  ROUNDS=2 WARM_UP=30 MEASURE=4 bash "$1/deploy/acceptance/benchmarks/service.sh" |
    awk '$1 == "countersign:" { print "service-calls-a-second", $2; print "service-cpu-us", $4; print "service-p99-ms", $12; print "service-resident-mib", $16 }'
}
acme() {
  CERTIFICATES=200 bash "$1/deploy/acceptance/benchmarks/acme.sh" | sed -n 's/.*(Countersign \([0-9.]*\) ms.*/acme-ms \1/p'
}
# That benchmark ends by requiring the finding of a flood, which one round is too short for.
strangers() {
  { ROUNDS=1 bash "$1/deploy/acceptance/benchmarks/api-port.sh" || true; } |
    sed -n 's/.*signature, strangers at \([0-9]*\) address(es): \([0-9.]*\) s.*/signature-beside-\1-addresses-seconds \2/p'
}

values() { awk -v name="$2" '$1 == name { print $2 }' "$work/$1" | sort -g; }
median() { values "$@" | awk '{ v[NR] = $1 } END { print (v[int((NR + 1) / 2)] + v[int(NR / 2) + 1]) / 2 }'; }
for part; do
  rm -f "$work"/{this,other}
  for ((round = 0; round < rounds; round++)); do
    "$part" "$other" >>"$work/other" 2>>"$work/log"
    "$part" "$root" >>"$work/this" 2>>"$work/log"
  done
  [ -s "$work/this" ] || fail "the part $part gave no figure: $(tail -n 5 "$work/log")"
  while read -r name; do
    say "$name: $(awk "BEGIN { printf \"%.2f\", $(median this "$name") / $(median other "$name") }") times the other's" \
      "($(values this "$name" | xargs) against $(values other "$name" | xargs))"
  done < <(cut -d' ' -f1 "$work/this" | sort -u)
done
