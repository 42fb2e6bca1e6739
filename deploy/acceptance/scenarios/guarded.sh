# shellcheck shell=bash disable=SC2034,SC2154
# The manual's 3-of-5 example ring with heartbeats and satellites, in which amber and basalt have separate message servers.
# It faces hostile coordinators, a lying device and kill -9, and then silence, a switch-off, stolen keys and erasure.
steps=(
  ceremony message-servers replay hostile-coordinator kill-9 lying-device rejoin
  heartbeats satellites certificates erasing added-server
)
devices=(amber basalt cobalt dolomite emerald)

# run_test_build NODE MODE: replaces the node's process by one with test hooks. See TestBuild.
run_test_build() {
  stop_nodes "$1"
  run_node "$1" java "${quick_jit[@]}" -Xmx256m -XX:+UseSerialGC \
    "-XX:SharedArchiveFile=$root/deploy/target/countersign.jsa" \
    "-Dcountersign.run=$nodes/$1/run" "-Dcountersign.product=$(product_path)" -cp "$(product_path):$(test_classpath)" \
    io.countersign.deploy.node.TestBuild "$2" "$nodes/$1"
}
# run_product NODE...
run_product() {
  end_nodes "$@"
  start_nodes "$@"
}
# is_armed DEVICE: by the last that its log says.
is_armed() { grep -E 'is armed with|is disarmed' "$nodes/$1/run/node.log" | tail -n 1 | grep -q 'is armed with'; }
is_disarmed() { ! is_armed "$1"; }
# disarmings DEVICE...
disarmings() {
  local device
  for device; do count "$device" 'is disarmed'; done | xargs
}
# tls_key NODE FILE: writes its key and certificate as PEM.
tls_key() { openssl pkcs12 -in "$(newest "$nodes/$1"/keys/tls*.p12)" -passin "file:$nodes/$1/keys/tls.passphrase" -nodes -out "$2" 2>/dev/null; }
