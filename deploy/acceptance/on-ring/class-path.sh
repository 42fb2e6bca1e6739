#!/usr/bin/env bash
# A device runs without the lab's jar, and the lab's commands work all the same.
set -euo pipefail

fail() {
  echo "   FAILED: $*" >&2
  exit 1
}

device=$(pgrep -f -- "node run --conf $COUNTERSIGN_HOME/rings/local/nodes/amber/node.conf" | head -n 1)
tr '\0' '\n' <"/proc/$device/cmdline" >arguments
grep -q 'bcprov.*jar' arguments || fail "the device's class path was not found"
ls -l "/proc/$device/fd" >files
if grep -q deploy-lab arguments files; then fail "the device has the lab's jar"; fi

"$CS" drill simulate --seeds 1 >simulated 2>&1 || fail "the simulator: $(tail -n 5 simulated)"
