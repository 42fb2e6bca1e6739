# shellcheck shell=bash disable=SC2154
# A server-held card is made, approves, is copied, locked and unlocked. No file and no memory of an idle node has its key.
# uses STATUS PATTERN PIN: one signature of eve's card, which needs no coordinator.
uses() { says "$1" "$2" at eve card enrol --force --pin-file "$people/$3.pin"; }
# random NODE: the random number under which it stores eve's key.
random() { grep -o '"random":"[^"]*"' "$nodes/$1/held/$serial.key"; }
scan() { test_program deploy.guards.SecretScan --held "$people/eve.card" "$people/eve.pin" "$(directory_of vault-1)" "$@"; }

add_agents_nodes vault-{1,2}
for node in vault-{1,2}; do must on "$node" node configure "$node" --held-keys "$(free_address)"; done
boot vault-{1,2}
await_held_keys vault-{1,2}

for name in eve wrong new; do echo "the PIN of $name" >"$people/$name.pin"; done
says 1 'member invite' at eve card new eve --held-at vault-1
must on vault-1 member invite vault-1 eve
new_card eve --held-at vault-1 --invitation eve.invitation
has said 'held    at vault-1'
serial=$(awk '$1 == "serial" { print $2 }' said)
says 1 invitation at eve card new eve --held-at vault-1 --invitation eve.invitation --card again.card --output again.enrol
approved member add "$people/eve.enrol" --device all --key swa,main --accept-enrolments

# The card approves a record, and so unlocks the admin key. Each use wraps the key under a fresh random number.
says 3 'card allow-copy' at eve card copy --to vault-2
before=$(random vault-1)
approvers='eve dee' approved card allow-copy eve --to vault-2 --address "$(held_keys_of vault-2)"
says 0 'person eve, key held at vault-1 and vault-2' cs member list
[ "$(random vault-1)" != "$before" ] || fail "the random number did not change"
echo 'to be refused' >bad
id=$(ask sign bad)
must at eve refuse "$id" --reason 'not this one'
says 4 'eve declined: not this one' cs sign bad --wait 1
must cs request cancel "$id"
soon 0 'held at vault-1, vault-2' at eve card copy --to vault-2
[ "$(random vault-2)" != "$(random vault-1)" ] || fail "the copies share a random number"

core "$(cat "$work/pids/vault-1")" core
places=("$people/eve.card" "$(directory_of vault-1)" "$(directory_of vault-2)" core)
says 0 ': all found' scan plant planted.bin
says 0 'found: none' scan none PRIME,PRIVATE_EXPONENT,AGREEMENT_KEY "${places[@]}"
rm core planted.bin

# With the first node down, the copy approves.
for left in 4 3 2; do uses 1 "$left tries left" wrong; done
end_nodes vault-1
file=$(document)
approvers='eve dee' people_sign "$file"
verifies "$file"

# The PIN changes with both nodes down. Five wrong PINs lock the card across a restart, and two approvers unlock it.
end_nodes vault-2
uses 2 'cannot be reached' eve
says 0 'no node could check' at eve card pin --new-pin-file "$people/new.pin"
boot vault-1
await_held_keys vault-1
uses 1 '1 try left' wrong
uses 1 locked wrong
uses 2 'card unlock' new
says 4 'next approver' at ada card unlock eve --yes
says 2 'at vault-1.*usable' at cy card unlock eve --yes
uses 0 '' new

# A change of PIN that was used ends the old PIN, and a mistyped old PIN does not ruin the card.
uses 1 'wrong PIN' eve
end_nodes vault-1
must at eve card pin --pin-file "$people/wrong.pin" --new-pin-file "$people/cy.pin"
boot vault-2
await_held_keys vault-2
says 0 'PIN is changed' at eve card pin --pin-file "$people/new.pin" --new-pin-file "$people/eve.pin"
uses 0 '' eve
boot vault-1
await_held_keys vault-1
