# shellcheck shell=bash disable=SC2154
# A hostile coordinator gets no partial signature out of any device, with or without a message server. An honest request then proves
# that it would have seen one. The one device with lock-outs locks it out, and says so to the next coordinator.
end_nodes coordinator
sed -i 's/^device.lock-out.failures = 0/device.lock-out { failures = 5, first = 5 s }/' "$nodes/emerald/node.conf"
stop_and_start_nodes emerald
eventually is_armed emerald
run_test_build coordinator hostile
eventually test -e "$nodes/coordinator/run/hostile.txt"
has "$nodes/coordinator/run/hostile.txt" '^PASSED$' 'the honest way gives a signature' 'emerald .* sender:locked-out'
say "$(grep 'attempts of attack' "$nodes/coordinator/run/hostile.txt")"
says 0 '"kind":"sender-locked-out"' entries emerald

# The next step needs this build, which is honest until it is killed.
end_nodes coordinator
run_test_build coordinator kill
await_up "${devices[@]}"
must json '.devices[] | select(.name == "emerald") | .alarms | any(.event == "locked-out")' cs status
signs
