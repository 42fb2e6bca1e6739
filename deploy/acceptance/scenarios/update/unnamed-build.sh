# shellcheck shell=bash disable=SC2154
# Without its choice of build, cobalt runs the release, which the record no longer names. It does not arm, and erases nothing.
approved device guard cobalt --disarm-after 8s --erase-after 10s --yes
kill_nodes cobalt
mv "$nodes/cobalt/build" choice
armed=$(count cobalt 'is armed')
start_nodes cobalt
eventually is cobalt no-shares
says 5 'the ring cannot spare amber' cs node update --wait 1s --from "$work/broken.tar.gz"
sleep 12 # Longer than erase-after.
eventually is cobalt no-shares
[ "$(count cobalt 'is armed')" -eq "$armed" ] || fail "a build that the record does not name has armed"

# The command of the Debian package's systemd unit follows the node's choice, and the device signs again.
kill_nodes cobalt
mv choice "$nodes/cobalt/build"
run_from_package cobalt
await_up cobalt
runs_new "$(cat "$work/pids/cobalt")" || fail "the launcher did not follow the choice"
kill_nodes amber
signs --grant
end_nodes cobalt
stop_ring
