# shellcheck shell=bash disable=SC2154
# The only coordinator is off, and there is no backup. A member coordinates from a machine of their own, with new keys. People sign a document
# through it, and then the record that lists it. The former coordinator then returns, and is told that it is behind.
holders=(amber basalt cobalt dolomite)
on hub doctor >shown || true
lacks shown 'this host is behind'
end_nodes hub
mv "$work/machines/hub" "$work/machines/returned"
says 2 'every coordinator is lost' cs status
must cs node welcome --output ring.welcome
words=$(on hub node new hub --role coordinator --address "$(free_address)" --api "$(free_address)" 2>said)
install=(node install ring.welcome --interim-coordinator hub.join)
says 1 'add --words' on basalt "${install[@]}"
says 6 'other words' on basalt "${install[@]}" --words babab
absent "$nodes/basalt/interim-coordinator"
for machine in hub "${holders[@]}"; do must on "$machine" "${install[@]}" --words "$words" --fingerprint "$(fingerprint cobalt)"; done
must cs "${install[@]}" --words "$words"
end_nodes "${holders[@]}"
boot hub "${holders[@]}"
await_up "${holders[@]}"
share_connection

says 0 'hub: is an interim coordinator' cs status
says '[12]' 'hub: is an interim coordinator' cs doctor
file=$(document)
people_sign "$file" --key main
verifies "$file"
says 5 'nobody was asked' cs sign "$(document)" --key main --evidence

approved node replace hub.join --words "$words" --force
must cs status
lacks said 'interim coordinator'
share_connection
lacks "$people/ring.connection" interim
file=$(document)
people_sign "$file" --key main --evidence
must cs verify "$file" "$file.sig" --evidence "$file.evidence" --require key=main
says 6 'history starts empty' cs audit signatures --key main

says '[12]' 'this host is behind' on returned doctor
must cs node welcome --output later.welcome
says 0 'the one here is stopped' on returned node install later.welcome
absent "$work/machines/returned/rings/team/nodes/hub"
