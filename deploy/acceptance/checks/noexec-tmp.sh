#!/usr/bin/env bash
# With a read-only home and a noexec temporary folder, as on a hardened host, a device still gets the native engine.
# shellcheck disable=SC2154 # disk.sh sources lib.sh, which sets the variables.
# shellcheck source=deploy/acceptance/guards/disk.sh
. "$(dirname "$0")/../guards/disk.sh"
# shellcheck source=deploy/acceptance/library/jit.sh
. "$root/deploy/acceptance/library/jit.sh"
export COUNTERSIGN_CLIENT_OPTS=${late_jit[*]}

JAVA_TOOL_OPTIONS=${late_jit[*]} expect 0 "$countersign" ring create --devices 2 --threshold 2 --bits 2048 --heartbeat-sources 0 >/dev/null 2>&1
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
starts_with conscrypt
grep -q 'WARN.*noexec' "$work/amber.log" || fail "the fallback is no warning with its cause: $(cat "$work/amber.log")"
"$countersign" doctor >"$work/doctor" 2>&1 || true
grep -q 'noexec' "$work/doctor" || fail "doctor does not name the cause: $(cat "$work/doctor")"
say "where JNA cannot load, the device warns and doctor names the cause"
