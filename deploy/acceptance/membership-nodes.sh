#!/usr/bin/env bash
# A ring gains a requester and nodes, moves nodes and replaces keys, and signs after each step. No file is edited by hand.
# shellcheck source=deploy/acceptance/lib.sh
source "$(dirname "$0")/lib.sh"
# shellcheck source=deploy/acceptance/postgres.sh
source "$root/deploy/acceptance/postgres.sh"
cd "$work"
cs() { "$countersign" "$@"; }
signs() {
  date +%s%N >file
  expect 0 cs sign file --force --wait 150 "$@"
}
free_address() { python3 -c 'import socket; s = socket.socket(); s.bind(("127.0.0.1", 0)); print("127.0.0.1:%d" % s.getsockname()[1])'; }

# Both devices must sign, so each signature shows that both follow the change.
expect 0 cs up --bits 2048 --devices 2 --threshold 2 --heartbeat-sources 1
signs
pin=$(sed -n 's/.*sha256 = "\(.*\)".*/\1/p' "$nodes/amber/node.conf")

say "a requester joins from its own home"
words=$(cs node new ci --role requester --home ci)
expect 1 cs admin add-requester ci.join --key main,swa --yes </dev/null
expect 6 cs admin add-requester ci.join --key main,swa --words "x$words"
expect 0 cs admin add-requester ci.join --key main,swa --words "$words"
expect 6 cs node install ci.welcome --home ci --fingerprint "$(printf '%064d' 0)"
expect 0 cs node install ci.welcome --home ci --fingerprint "$pin"
signs --home ci

say "a heartbeat source and a satellite are added, and the devices come to depend on them alone"
operator=$(sed -n 's/.*agent = "\([^"]*\)".*/\1/p' "$nodes"/*/node.conf | sed -n 1p)
expect 0 cs admin add-node beat --local --role heartbeat
expect 0 cs admin add-node sat --local --role satellite --operators "$operator"
until_true 60 more amber 'satellites: .*sat.*on' 0
expect 0 cs admin guard --sources beat --need 1 --home ci
expect 5 cs admin add-node second --local --role coordinator

say "an agents' node is added, and gets a machine's card"
expect 0 cs admin add-node bots --local --role agents
(umask 077 && echo "a long enough PIN" >bot.pin)
echo 'version = 1, rules = [{ keys = [main] }]' >bot.rules
expect 0 cs card new bot --card bot.card --pin-file bot.pin --output bot.enrol
expect 0 cs admin add-agent bot.enrol --device amber --key main --node bots --rules bot.rules --accept-enrolments
until_true 60 cs node configure bots --card bot.card --pin-file bot.pin

say "nodes get new keys, one of them after losing its disk"
expect 0 cs admin replace-node beat --local
expect 0 cs node kill bots
rm -r "${nodes:?}/bots"
expect 0 cs admin replace-node bots --local
expect 0 cs node configure bots --card bot.card --pin-file bot.pin
# A node that is down while the only coordinator gets new keys would need the record as a file.
bot_is_up() { cs status --format json | tr -d ' \n' | has_line '"name":"bot",[^}]*"state":"up"'; }
until_true 60 bot_is_up
expect 0 cs admin replace-node coordinator --local --force
signs
for log in "$nodes"/coordinator/log "$nodes"/coordinator/log-*; do expect 0 cs audit verify "$log" --witness "$nodes/amber"; done

say "a device and the only coordinator move"
expect 0 cs admin address amber "$(free_address)"
signs
expect 0 cs admin address coordinator "$(free_address)" --force
signs --home ci
until_true 60 bot_is_up
expect 0 cs doctor
! grep -l fork-seen "$nodes"/*/log/*.jsonl || fail "a witness took a new log for a fork"

say "two coordinators are added, and serve without the first"
expect 0 cs node configure coordinator --database-url "$db_url" --database-password-file "$db_password"
has_database() { [ "$(pg_sql 'select count(*) from countersign_record')" -gt 0 ]; }
until_true 120 has_database
signs
expect 0 cs admin add-node second third --local --role coordinator
expect 0 cs node kill coordinator
signs
say "passed"
