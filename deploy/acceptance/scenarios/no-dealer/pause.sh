# shellcheck shell=bash disable=SC2154
# One card stops the ring, everybody learns why, and two people resume it. Then the operators of two sites stop it without a card.
echo "webhook = \"$(listen_for_posts "$PWD/posts")\"" >"$nodes/coordinator/notify.conf"
says 3 'no key named mian' at cy pause --key mian
says 0 '^stopped: the ring' at cy pause --all --reason 'CI was stolen'
says 3 'cy paused the ring at .*CI was stolen' cs sign "$(document)"
finds paused 'the ring'
has said 'main .*PAUSED' 'countersign resume --all'
for command in inbox status; do says 0 'paused by cy at .*CI was stolen' at ada $command; done
cs member token certificates >coordinators.pem
requester=(--cacert coordinators.pem --cert-type P12 --cert "$nodes/../client/keys/tls.p12" --pass "$(cat "$nodes/../client/keys/tls.passphrase")")
says 0 '^countersign_pause_timestamp_seconds{person="cy",reason="CI was stolen"' metrics "${requester[@]}"
says 1 'no pause of its own' at ada resume --key main
says 0 '^still paused: the ring; agreed by ada' at ada resume --all --yes
must json '.state == "resumed"' at bo resume --all --yes
soon 0 'ada, bo ended a pause of the ring' cat posts
has posts 'cy paused the ring'

says 0 '^paused: device amber' cs pause --device amber --reason 'the coordinator lies'
stop_and_start_nodes amber
await_up amber
finds device-paused 'device amber'
has said 'the coordinator lies'
says 0 'device amber: is paused at its site' at ada status
soon 0 'Device amber is paused at its site' cat posts
rm "$nodes/coordinator/notify.conf"
stop_listening "$PWD/posts"
must cs pause --device basalt --reason 'the coordinator lies'
file=$(document)
approve "$(ask sign "$file")" ada bo
soon '[45]' 'paused device .*the coordinator lies' cs sign "$file" --wait 3
for device in amber basalt; do says 0 "^resumed: device $device" cs resume --device $device --yes; done
finished sign "$file"
soon 0 node-resumed-locally entries amber
