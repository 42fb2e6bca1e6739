#!/usr/bin/env bash
# A device runs from the Debian package on Debian's Java for arm64, under qemu-user, and signs with an RSA and an Ed25519 key.
# The other nodes run natively. Needs root and '.ci/install --all'.
[ "${1:-}" = --inside ] || exec unshare --net bash "$0" --inside
# shellcheck source=deploy/acceptance/scenarios/library.sh
. "$(dirname "$0")/../scenarios/library.sh"
ip link set lo up
arm64=$root/target/arm64

# Any two devices sign, so with basalt down every signature needs amber.
make_ring() {
  [ -d "$arm64" ] || fail "there is no Java for arm64: run '.ci/install --all'"
  must cs up --machines --one-process --devices 3 --threshold 2 --bits 2048 --heartbeat-sources 0 --wait 600
  must cs key add ed --type ed25519 --wait "$limit"
  keep_public_key
  cs key public ed >ed.pem 2>/dev/null
  stop_nodes amber basalt
}

start_emulated_device() {
  mkdir -p "$work"/{java/bin,logs,pids}
  cat >"$work/java/bin/java" <<END
#!/bin/sh
exec qemu-aarch64 -cpu cortex-a72 -L '$arm64' '$arm64/usr/lib/jvm/java-25-openjdk-arm64/bin/java' "\$@"
END
  chmod +x "$work/java/bin/java"
  JAVA_HOME=$work/java run_from_package amber
  limit=900 eventually has_started
  has "$work/logs/amber.log" 'held by engine openssl'
  has "/proc/$(cat "$work/pids/amber")/maps" aarch64-linux-gnu/libcrypto
  await_up amber
}
has_started() {
  [ -e "$work/pids/amber" ] || fail "the device has ended: $(excerpt "$work/logs/amber.log")"
  grep -q 'held by engine' "$work/logs/amber.log"
}

signs_with_rsa() {
  signs
  has said 'by amber, cobalt'
}
signs_with_ed25519() {
  file=$(document)
  says 0 'by amber, cobalt' cs sign "$file" --key ed --wait "$limit"
  verifies_ed25519 "$file" ed.pem
}

mkdir "$work/step"
cd "$work/step"
for part in make_ring start_emulated_device signs_with_rsa signs_with_ed25519; do
  $part
  say "ok: $part, at $SECONDS s"
done
end_nodes amber
stop_command_server
