#!/usr/bin/env bash
# Takes one key of a ring of people through the unlock modes: request (with a batch, a device that is down and a coordinator
# restart), a resharing, arming, and back to file. Then machines unlock a key. A long check.
# shellcheck source=deploy/acceptance/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=deploy/acceptance/person-lib.sh
. "$root/deploy/acceptance/person-lib.sh"
cd "$work"
umask 077

both() { for person in ada bo; do says 0 "${2:-}" at $person approve "$1" --yes; done; }
# approved COMMAND...: it waits for people, ada and bo approve, and it finishes.
approved() {
  both "$(ask "$@")"
  says 0 '' "$countersign" "$@" --wait 120
}
shows() { "$countersign" status | has_line "$1"; }
verified() { openssl dgst -sha256 -verify main.pem -signature "$1.sig" "$1" >/dev/null || fail "the signature of $1"; }
# yields KEYS: exactly these keys have shares that amber's folder and passphrase open.
yields() {
  local opened
  rm -rf copy
  cp -a "$nodes/amber" copy
  opened=$(ring_java io.countersign.deploy.doctor.CopiedDevice copy/node.conf)
  [ "$opened" = "$1" ] || fail "a copy of amber yields '$opened', want '$1'"
}

for person in ada bo; do
  echo "the PIN of $person" >$person.pin
  says 0 '' at $person card new $person --output $person.enrol
done
says 0 '' "$countersign" up --bits 2048 --devices 3 --threshold 2 --heartbeat-sources 0 --people ada.enrol,bo.enrol --wait 300
says 0 '' "$countersign" connection --output team.connection
"$countersign" key public main >main.pem
for name in a b c; do echo "the file $name" >$name; done
says 0 'swa' "$countersign" doctor
says 1 'file, arming or request' "$countersign" admin key-settings main --unlock never
says 1 'nothing to unlock' "$countersign" unlock swa

approved admin key-settings main --unlock request
until_true 60 shows 'key main, unlock request; locked (2 of ada, bo): amber, basalt, cobalt'
yields ''
says 3 'use a batch' "$countersign" grant --count 2
says 0 '' "$countersign" node kill cobalt
until_true 60 shows 'down: cobalt'
id=$(ask sign a b)
says 0 'cobalt is down' at ada approve "$id" --yes
says 0 '' "$countersign" node kill coordinator
for node in coordinator cobalt; do says 0 '' "$countersign" node start $node; done
until_true 60 shows 'key main, unlock request; locked (2 of ada, bo): amber, basalt, cobalt'
says 0 '' at bo approve "$id" --yes
says 0 '' "$countersign" sign a b --evidence --wait 120
for name in a b; do verified $name; done
says 0 'bo (person)' "$countersign" verify a a.sig --evidence a.evidence
say "request: a batch was signed across a coordinator restart, without the device that was down for ada"

both "$(ask admin refresh main)"
says 5 'must unlock it' "$countersign" admin refresh main --wait 8
both "$(grep -oE 'unlock it: request [0-9a-f]{64}' said | cut -d' ' -f4)" 'nothing is signed'
says 0 'key main is in epoch' "$countersign" admin refresh main --wait 120
yields ''
say "a refresh filed its own unlock request, and the new shares are locked"

approved admin key-settings main --unlock arming
says 5 "countersign unlock main" "$countersign" sign c --wait 1
both "$(grep -oE '\b[0-9a-f]{64}\b' said | tail -1)"
approved unlock main
says 0 '' "$countersign" sign c --wait 120
verified c
for action in kill start; do says 0 '' "$countersign" node $action amber; done
until_true 60 shows 'armed: basalt, cobalt; locked (2 of ada, bo): amber'
say "arming: one unlock request armed all devices, and a restart locked one again"

approved admin key-settings main --unlock file
approved unlock main
yields main
say "file: one last unlock returned amber's share to its passphrase"
expect 0 "$countersign" down >/dev/null 2>&1

# A ring of machines. The cards that its ceremony made cannot unlock, so each device gets two enrolled ones.
export COUNTERSIGN_RING=robots
says 0 '' "$countersign" up --bits 2048 --devices 2 --threshold 2 --heartbeat-sources 0 --wait 300
says 3 'agreement key' "$countersign" admin key-settings main --unlock request
echo 'version = 1, rules = [{ keys = [main] }]' >rules
for device in amber basalt; do
  for bot in $device-{1,2}; do
    echo "the PIN of $bot" >"$bot.pin"
    says 0 '' at "$bot" card new "$bot" --output "$bot.enrol"
  done
  says 0 '' "$countersign" admin add-agent $device-{1,2}.enrol --device $device --key main --node agents-$device --rules rules --accept-enrolments
done
for bot in {amber,basalt}-{1,2}; do
  says 0 '' "$countersign" node configure "agents-${bot%-*}" --card "$bot.card" --pin-file "$bot.pin"
done
says 0 '' "$countersign" admin key-settings main --unlock request
"$countersign" key public main >main.pem
says 0 '' "$countersign" sign a --force --wait 120
verified a
grep -rq unlock-answered "$COUNTERSIGN_HOME/rings/robots/nodes/agents-amber/log" || fail "no machine logged an answer"
expect 0 "$countersign" down >/dev/null 2>&1
say "machines with enrolled cards unlocked both devices by themselves"
