# shellcheck shell=bash disable=SC2154 # sites.sh sets the variables.
# Measures what distance and the loss of a site cost a ring of sites.sh. Times are printed, and decide nothing.
round_trip_ms=80
batch_size=500

# approve_ahead NAME COMMAND: Ada asks, and two people approve. The command then needs nobody.
approve_ahead() {
  patiently "[45]" "$1" ada "$2 --wait 0"
  grep -oP -m 1 '[0-9a-f]{64}' "$work/$1.log" >"$work/$1.id"
  approve "$1" ben
  approve "$1" cy
}

# sign_steadily COUNT: prints the milliseconds of each signature, and ends early once Ada has a file 'enough'.
sign_steadily() {
  on user@ada "rm -f enough && java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp '.:/usr/lib/countersign/lib/*:/usr/lib/countersign/tools/*' \
    io.countersign.deploy.sites.SteadySigner .countersign/rings/team/client/client.conf $1 enough"
}
# The median of 40 signatures, after 20 that warm the client up.
signature_ms() { sign_steadily 60 | tail -n 40 | sort -n | sed -n 20p; }
# time_batch NAME: sets batch_ms to the time of the whole command.
time_batch() {
  local start
  on user@ada "mkdir $1 && for i in {1..$batch_size}; do echo $1 \$i >$1/\$i.txt; done"
  approve_ahead "$1" "countersign sign $1/*.txt"
  start=$(date +%s%3N)
  on user@ada "countersign sign $1/*.txt --wait 10m" >"$work/$1.log" 2>&1 || fail "the batch: $(tail "$work/$1.log")"
  batch_ms=$(($(date +%s%3N) - start))
}
ratio() { awk -v a="$1" -v b="$2" 'BEGIN { printf "%.2f", a / b }'; }

# require_calm SINCE: no node has restarted, disarmed, lost sight of another or missed a deadline.
# A request may go on without a device that is slow for once, which is counted.
require_calm() {
  local site hedged='is much slower than it usually is'
  for site in fra ams par; do on "$site" "journalctl --since @$1 --unit 'countersign@*'"; done >"$work/journal"
  ! grep -v "$hedged" "$work/journal" | grep -iE 'WARN|ERROR|disarm|unreachable|timed out|Main process exited' || fail "the ring is not calm"
  say "requests that went on without a slow device: $(grep -c "$hedged" "$work/journal" || true)"
}

prepare_signer() {
  tar -C "$root/deploy/target/test-classes" -c io/countersign/deploy/sites | on user@ada 'tar -x'
  approve_ahead grant 'countersign request grant --count 10000 --valid-for 2h'
}
# report_signature NEAR FAR ROUND_TRIPS
report_signature() {
  say "a signature: $1 ms side by side, $2 ms far apart: $(ratio "$2" $(($1 + $3 * round_trip_ms))) times the first plus $3 round trips"
}
# measure_signature ROUND_TRIPS: the first figure of measure_distance alone.
measure_signature() {
  local near far
  prepare_signer
  ! is_full || host_near fra ams par ada
  sign_steadily 100 >/dev/null
  near=$(signature_ms)
  host_far fra ams par ada
  far=$(signature_ms)
  report_signature "$near" "$far" "$1"
}

# measure_distance ROUND_TRIPS: begins and ends with the sites far apart. The protocol needs that many round trips for a signature.
measure_distance() {
  local since near far near_batch
  prepare_signer
  host_near fra ams par ada
  time_batch warm-up
  near=$(signature_ms)
  time_batch near
  near_batch=$batch_ms
  host_far fra ams par ada
  since=$EPOCHSECONDS
  far=$(signature_ms)
  time_batch far
  report_signature "$near" "$far" "$1"
  say "a batch of $batch_size: $near_batch ms side by side, $batch_ms ms far apart: $(ratio "$near_batch" "$batch_ms") of the rate"
  # Longer than a device waits for heartbeats.
  until [ $((EPOCHSECONDS - since)) -ge 90 ]; do sleep 1; done
  require_calm "$since"
  stage "nothing timed out, flapped or disarmed with $round_trip_ms ms of round trip and 1 % loss"
}

has_signed() {
  kill -0 "$signing" || fail "signing has stopped: $(tail "$work/steady.log")"
  [ "$(wc -l <"$work/steady")" -ge "$1" ]
}
# time_loss WHAT COMMAND...: runs the command while Ada signs steadily. Every signature must arrive.
time_loss() {
  local signing
  sign_steadily 2000 >"$work/steady" 2>"$work/steady.log" &
  signing=$!
  until_true 120 has_signed 5
  "${@:2}"
  until_true 330 has_signed $(($(wc -l <"$work/steady") + 15))
  on user@ada 'touch enough'
  wait "$signing" || fail "a request was lost with $1: $(tail "$work/steady.log")"
  say "losing $1: the slowest signature took $(tail -n +3 "$work/steady" | sort -n | tail -n 1) ms, and the last ones $(tail -n 11 "$work/steady" | sort -n | sed -n 6p) ms each"
}
