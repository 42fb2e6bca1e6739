# shellcheck shell=bash disable=SC2154
# The only coordinator's half-approved request is finished by one that was added later.
new_cards ada bo cy
cheapen ada bo cy
must cs up --unattended --no-dealer --one-process --devices 3 --threshold 2 --heartbeat-sources 1 --people "$people/ada.enrol,$people/bo.enrol,$people/cy.enrol" --wait 600
share_connection
keep_public_key
approved key add ca --type ed25519 --purpose x509,crl --unlock file --yes
approved ca init --key ca --subject CN=Root -o "$work/root.pem"
file=$(document)
id=$(ask sign "$file")
approve "$id" ada

echo 'coordinator.tokens = on' >>"$nodes/coordinator/node.conf"
own_process coordinator
approve "$(ask node add second third --local --role coordinator)" ada bo
must cs node add second third --local --role coordinator --wait "$limit"
for name in second third; do echo 'coordinator.tokens = on' >>"$nodes/$name/node.conf"; done
separate "${coordinators[@]}"
eventually can_fail_over "${coordinators[@]}"
share_connection
cs member token certificates >"$work/coordinators.pem"

kill_nodes coordinator
approve "$id" bo
must cs sign "$file" --wait "$limit"
verifies_ed25519 "$file" "$public_key"
start_nodes coordinator
