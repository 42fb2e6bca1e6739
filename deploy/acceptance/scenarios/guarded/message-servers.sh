# shellcheck shell=bash disable=SC2154
# A device with a separate message server listens only for that server, which logs what passes. Without it, the device is down.
# listening PID: the ports of its sockets in the state LISTEN, in hexadecimal.
listening() {
  awk -v own=" $(find "/proc/$1/fd" -lname 'socket:*' -printf '%l\n' 2>/dev/null | tr -dc '0-9\n' | xargs) " \
    '$4 == "0A" && index(own, " " $10 " ") { n = split($2, at, ":"); print at[n] }' /proc/net/tcp /proc/net/tcp6
}
for device in amber basalt; do
  ports=$(listening "$(pid_of $device)")
  [ "$ports" = "$(printf '%04X' "$(address $device | cut -d' ' -f2)")" ] || fail "$device listens at '$ports'"
done

# Another node's certificate, although the record lists it, gets no further than the handshake.
tls_key coordinator coordinator.pem
says 1 alert timeout "$limit" openssl s_client -quiet -connect "$(address amber | tr ' ' :)" -tls1_3 -cert coordinator.pem -key coordinator.pem
eventually more amber 'is not the message server of amber' 0

stop_nodes dolomite emerald
for mode in parallel serial; do signs --mode $mode; done
stop_nodes basalt-server
waiting=$(document)
soon 5 '' cs sign "$waiting" --wait 2
soon '[12]' 'start.*basalt-server' cs doctor
start_nodes basalt-server
eventually cs sign "$waiting" --wait 10
verifies "$waiting"
for node in basalt-server basalt; do must cs audit verify "$nodes/$node"; done
request=$(entries basalt | grep -o '"request":"[0-9a-f]*"' | tail -n 1)
for kind in passed-in passed-out; do
  entries basalt-server | grep "\"kind\":\"$kind\"" | has_line "$request" || fail "the server's log has no $kind of $request"
done
start_nodes dolomite emerald
await_up dolomite emerald
