# shellcheck shell=bash disable=SC2154
# Without enough heartbeat sources devices disarm, and they arm again when the sources return. So does a device that was stopped.
before=$(disarmings "${devices[@]}")
stop_nodes pulse-1
must cs device guard emerald --disarm-after 10s --yes
eventually more emerald 'needs to hear from now on.*disarmAfterMillis=10000' 0
sleep 11 # The silence of one source must outlast the limit.
signs
[ "$(disarmings "${devices[@]}")" = "$before" ] || fail "one failed source disarmed a device"

soon 0 'heartbeat source pulse-1: is not heard.*one more loss disarms' cs status
stop_nodes pulse-2
for device in "${devices[@]}"; do eventually is_disarmed "$device"; done
waiting=$(document)
soon 5 '' cs sign "$waiting" --wait 2
absent "$waiting.sig"
eventually json '[.devices[].keys[]] == []' cs status

start_nodes pulse-1 pulse-2
for device in "${devices[@]}"; do eventually is_armed "$device"; done
eventually cs sign "$waiting" --wait 10

# A device that was stopped past its limit is disarmed when it wakes, whatever waits in its sockets.
before=$(disarmings emerald)
kill -STOP "$(pid_of emerald)"
sleep 11
kill -CONT "$(pid_of emerald)"
eventually more emerald 'is disarmed' "$before"
eventually is_armed emerald
await_up emerald
