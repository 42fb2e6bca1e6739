#!/usr/bin/env bash
# Tests the ring against devices and approvers that lie.
# They send wrong values and proofs, use an earlier epoch's shares, answer twice, late or never, and flood. No wrong signature may be
# released, only culprits may be blamed, and t honest devices must still sign.
# Most keys have 512 bits, and values from an attempt that timed out go unchecked. With FULL=1, a million wrong values go to four 512-bit
# keys, and 2,000 each to a dealt, an imported and a reshared key of 2048 bits.
# VALUES sets the number of wrong values. The product's own cores run in one process.
. "$(dirname "$0")/lib.sh"
if [ "${FULL:-0}" = 1 ]; then
  values=${VALUES:-1000000} real=2000
else
  values=${VALUES:-2000} real=50
fi
say "seed $seed"
java -Xmx512m -XX:+UseSerialGC -cp "$(test_classpath)" io.countersign.deploy.byzantine.ByzantineRun "$seed" "$values" "$real" "${SECONDS_MOST:-7200}"
