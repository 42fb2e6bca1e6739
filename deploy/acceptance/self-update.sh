#!/usr/bin/env bash
# A guarded ring moves to a second build while it signs, and loses no request. A build that cannot start is rolled back.
# A build that the record does not name does not arm, and erases nothing.
# shellcheck source=deploy/acceptance/lib.sh
. "$(dirname "$0")/lib.sh"

# build NAME FILE...: makes NAME.tar.gz from this build's libraries, and a jar of the given files that comes first on the class path.
build() {
  local name=$1 home=$work/$1/countersign file
  shift
  mkdir -p "$home/lib" "$work/$name.extra"
  cp -r "$root/deploy/src/dist/bin" "$home"
  for file in "$root"/deploy/target/deploy-*.jar "$root"/deploy/target/lib/*.jar; do
    case $file in *-tests.jar | *-sources.jar) ;; *) cp "$file" "$home/lib" ;; esac
  done
  for file; do
    mkdir -p "$(dirname "$work/$name.extra/$file")"
    echo "$name" >"$work/$name.extra/$file"
  done
  jar --create --file "$home/lib/0-extra.jar" -C "$work/$name.extra" .
  tar -C "$work/$name" -c countersign | gzip -1 >"$work/$name.tar.gz"
}
# Signs one file after another until told to stop. Each request leaves N.ok or N.lost.
load() {
  local n=0 result
  until [ -f "$work/stop" ]; do
    n=$((n + 1))
    echo "request $n" >"$work/load/$n"
    result=lost
    if "$countersign" sign "$work/load/$n" --wait 5m >"$work/load/$n.out" 2>&1 &&
      openssl dgst -sha256 -verify "$work/main.pem" -signature "$work/load/$n.sig" "$work/load/$n" >>"$work/load/$n.out" 2>&1; then
      result=ok
    fi
    mv "$work/load/$n.out" "$work/load/$n.$result"
  done
}
# logged STATUS NAME COMMAND...: runs it with its output in the file NAME, and shows that if it exits otherwise.
logged() {
  local wanted=$1 file=$work/$2 got=0
  shift 2
  "$countersign" "$@" >"$file" 2>&1 || got=$?
  [ "$got" -eq "$wanted" ] || fail "exit $got, want $wanted: $*: $(cat "$file")"
}
says() { grep -q "$2" "$work/$1" || fail "'$2' is missing from: $(cat "$work/$1")"; }
pid_of() { cut -d' ' -f1 "$nodes/$1/run/pid"; }
runs_second() { grep -qF "/software/$second/lib/" "/proc/$1/cmdline"; }
is() { "$countersign" status --format json | jq -e --arg name "$1" --arg state "$2" '.devices[] | select(.name == $name) | .state == $state'; }

logged 0 up up --bits 2048 --devices 3 --threshold 2 --heartbeat-sources 1
build second second.txt
build broken io/countersign/deploy/node/NodeMain.class io/countersign/deploy/training/Training.class
second=$("$work/second/countersign/bin/countersign" node software)
"$countersign" key public main >"$work/main.pem"
mkdir "$work/load"
load &
loading=$!

logged 0 named admin software "$work/second.tar.gz" --yes
logged 6 other node update --from "$work/broken.tar.gz"
says other 'not the tarball that the record names'
say "a tarball that the record does not name is refused"

"$countersign" node update --from "$work/second.tar.gz" >"$work/interrupted" 2>&1 &
updating=$!
has_begun() { [ -f "$nodes/basalt/build" ] || ! kill -0 "$updating"; }
until_true 300 has_begun
kill -9 "$updating" || fail "$(cat "$work/interrupted")"
wait "$updating" 2>/dev/null || true
logged 0 update node update
for node in "$nodes"/*; do
  runs_second "$(pid_of "${node##*/}")" || fail "${node##*/} does not run the second build: $(cat "$work/update")"
done
logged 0 again node update --format json
jq -e '[.nodes[]] | unique == ["unchanged"]' "$work/again" >/dev/null || fail "$(cat "$work/again")"
logged 0 finished admin software --finish --yes
say "an update that was killed goes on when run again, and all nodes run the second build"

logged 0 named admin software "$work/broken.tar.gz" --yes
basalt=$(pid_of basalt)
logged 2 rolled-back node update --from "$work/broken.tar.gz"
says rolled-back 'amber did not come up .* It runs the former build again'
runs_second "$(pid_of amber)" || fail "amber is not back on the second build"
[ "$(pid_of basalt)" = "$basalt" ] || fail "the update went on after a failure"
say "a build that cannot start is rolled back at the first device"

touch "$work/stop"
wait "$loading"
if compgen -G "$work/load/*.lost" >/dev/null; then fail "requests were lost: $(cat "$work"/load/*.lost)"; fi
signed=$(find "$work/load" -name '*.ok' | wc -l)
[ "$signed" -ge 10 ] || fail "only $signed requests were made"
say "all $signed requests made meanwhile got a valid signature"

# Without its choice, cobalt runs the installed build, which the record no longer names.
logged 0 guard admin guard cobalt --disarm-after 4s --erase-after 10s --yes
logged 0 kill node kill cobalt
mv "$nodes/cobalt/build" "$work/choice"
armed=$(count cobalt 'is armed')
logged 0 start node start cobalt
until_true 120 is cobalt no-shares
logged 5 needed node update --wait 1s --from "$work/broken.tar.gz"
says needed 'the ring cannot spare amber'
say "with one device disarmed, no other is restarted"
sleep 12
is cobalt no-shares >/dev/null 2>&1 || fail "cobalt is no longer running and disarmed"
[ "$(count cobalt 'is armed')" -eq "$armed" ] || fail "a build that the record does not name armed"

# As under systemd: the installed launcher follows the node's choice.
logged 0 kill node kill cobalt
mv "$work/choice" "$nodes/cobalt/build"
"$work/broken/countersign/bin/countersign" node run --conf "$nodes/cobalt/node.conf" >"$work/cobalt.log" 2>&1 &
cobalt=$!
until_true 120 is cobalt up
runs_second "$cobalt" || fail "the launcher did not follow the choice: $(cat "$work/cobalt.log")"
logged 0 kill node kill amber
logged 0 last sign "$work/main.pem" --wait 120
kill "$cobalt"
wait "$cobalt" || true
say "a build that the record does not name stays disarmed past erase-after; started by the launcher, the device signs again"
