# shellcheck shell=bash disable=SC2154
# The ring gains a requester and nodes, moves nodes and replaces their keys. No file is edited by hand.
# The key 'pair' needs both amber and cobalt, so each of its signatures shows that both follow the change.
words=$(cs node new ci --role requester --home ci 2>said)
says 1 '' cs member add-requester ci.join --key pair,swa --yes
says 6 '' cs member add-requester ci.join --key pair,swa --words "x$words"
must cs member add-requester ci.join --key pair,swa --words "$words"
says 6 '' cs node install ci.welcome --home ci --fingerprint "$(printf '%064d' 0)"
must cs node install ci.welcome --home ci --fingerprint "$(fingerprint)"
signs_with pair --home ci

# The devices come to depend on a new heartbeat source alone.
must cs node add beat --local --role heartbeat
must cs device guard --sources beat --need 1 --home ci
says 5 'use no database' cs node add second third --local --role coordinator --database-url jdbc:postgresql://localhost/none --database-password-file /dev/null

must cs node add bots vault --local --role agents
echo 'version = 1, rules = [{ keys = [main] }]' >rules
new_card bot
with_cards bot
must cs member add "$work/people/bot.enrol" --device amber --key main --node bots --rules rules --accept-enrolments
own_process bots # From the restart that the next command causes.
eventually cs node configure bots "${cards[@]}"

# Nodes get new keys, one of them after losing its disk.
must cs node replace beat --local
lose bots
must cs node replace bots --local
must cs node configure bots "${cards[@]}"
no_own_process coordinator
# bots is still joining, so it may get this record only as a file.
must cs node replace coordinator --local --force
signs_with pair
await_up bot
for log in "$nodes"/coordinator/log "$nodes"/coordinator/log-*; do must cs audit verify "$log" --witness "$nodes/amber"; done

must cs node address amber "$(free_address)"
signs_with pair
await_up amber basalt cobalt bot
must cs node address coordinator "$(free_address)" --force
signs_with pair --home ci
await_up bot
eventually cs doctor
! grep -l fork-seen "$nodes"/*/log/*.jsonl || fail "a witness took a new log for a fork"

# On the ring's own machine a held card needs no invitation and no address, and one command ends all its copies.
says 0 'restarts, to serve held keys' cs member invite bots guest
held=(--card held.card --pin-file "$work/people/bot.pin")
must cs card new held --held-at bots "${held[@]}"
must cs member add held.enrol --device amber --key main --accept-enrolments
must cs card allow-copy held --to vault
eventually cs card copy --to vault "${held[@]}"
says 0 'destroyed at bots, vault' cs card destroy held --yes

for name in bot held bots vault pulse-1; do must cs member revoke $name --yes; done
soon 1 'revokes this node.*remove its directory' cs doctor
stop_nodes bots vault pulse-1
for node in bots vault pulse-1; do mv "$nodes/$node" revoked && rm -r revoked; done
