#!/usr/bin/env bash
# With a read-only home and a noexec temporary folder, as on a hardened host, a device still gets the native engine.
# Where it cannot, only the demo takes another engine unasked.
# shellcheck disable=SC2154 # disk.sh sources lib.sh, which sets the variables.
# shellcheck source=deploy/acceptance/guards/disk.sh
. "$(dirname "$0")/../guards/disk.sh"
# shellcheck source=deploy/acceptance/library/jit.sh
. "$root/deploy/acceptance/library/jit.sh"
export COUNTERSIGN_CLIENT_OPTS=${late_jit[*]}

JAVA_TOOL_OPTIONS=${late_jit[*]} expect 0 "$countersign" ring create --machines --devices 2 --threshold 2 --bits 2048 --heartbeat-sources 0 >/dev/null 2>&1
mkdir "$work/noexec" "$work/read-only"
mount -t tmpfs -o noexec none "$work/noexec"
mount -t tmpfs -o ro none "$work/read-only"
mounted+=("$work/noexec" "$work/read-only")
export XDG_CACHE_HOME="$work/read-only" JAVA_TOOL_OPTIONS="-Djava.io.tmpdir=$work/noexec -Duser.home=$work/read-only"

# starts_with ENGINE
starts_with() {
  "$countersign" node run --conf "$nodes/amber/node.conf" >"$work/amber.log" 2>&1 &
  local node=$!
  until_true 120 grep -q 'held by engine' "$work/amber.log"
  kill "$node"
  wait "$node" || true
  grep -q "held by engine $1" "$work/amber.log" || fail "$(cat "$work/amber.log")"
}
starts_with openssl
say "the device has the engine openssl"

JAVA_TOOL_OPTIONS="$JAVA_TOOL_OPTIONS -Djna.tmpdir=$work/noexec"
conf=$nodes/amber/node.conf
expect 5 "$countersign" node software --conf "$conf" >"$work/check" 2>&1
grep -q 'amber would not start on this build.*noexec' "$work/check" || fail "the package's check does not name the device: $(cat "$work/check")"
expect 64 timeout 120 "$countersign" node run --conf "$conf" >"$work/amber.log" 2>&1
grep -q 'noexec.*device.engine = conscrypt' "$work/amber.log" || fail "the refusal lacks its cause or remedy: $(cat "$work/amber.log")"
"$countersign" doctor >"$work/doctor" 2>&1 || true
grep -q 'amber would not start' "$work/doctor" || fail "doctor does not name the device: $(cat "$work/doctor")"
say "where JNA cannot load, the device does not start, and the package's check and doctor name the cause"

sed -i 's/engine = auto/engine = conscrypt/' "$conf"
starts_with conscrypt
say "an engine that leaks timing runs once it is named"

cd "$work" || exit
echo text >document
expect 1 "$countersign" ring create --machines --ring other --devices 2 --threshold 2 --bits 2048 --heartbeat-sources 0 >"$work/create" 2>&1
grep -q 'COUNTERSIGN_ENGINE=conscrypt' "$work/create" || fail "the ceremony does not name the remedy: $(cat "$work/create")"
mkdir "$work/tmp"
JAVA_TOOL_OPTIONS="$JAVA_TOOL_OPTIONS -Djava.io.tmpdir=$work/tmp" expect 0 "$countersign" demo document --devices 3 --threshold 2 --bits 2048 >"$work/demo" 2>&1
say "a ceremony refuses that engine too, but the demo runs"
