# shellcheck shell=bash disable=SC2154
# A fourth device joins from its own machine, and the threshold becomes 3. People approve and sign while it is still absent.
# It runs from the Debian package.
words=$(on dolomite ring join --device dolomite --address "$(free_address)" 2>said)
change=(device add dolomite.join --threshold 3 --words "$words")
approve "$(ask "${change[@]}")" ada fay
soon '[45]' dolomite.welcome cs "${change[@]}" --wait 1

file=$(document)
people_sign "$file"
verifies "$file"

says 0 'start it' on dolomite ring join dolomite.welcome --fingerprint "$(fingerprint)"
ln -s "$(directory_of dolomite)" "$nodes"
run_from_package dolomite
finished "${change[@]}"
for key in swa main ed nightly; do has said "^key $key is in epoch .*: 3 of amber, basalt, cobalt, dolomite$"; done
locks main 'request; locked (.*): amber, basalt, cobalt, dolomite'

# Without amber, every signature needs the newcomer's shares.
end_nodes amber
file=$(document)
people_sign "$file" --mode serial
verifies "$file"
people_sign_with_ed25519
boot amber
await_up amber
