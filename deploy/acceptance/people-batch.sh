#!/usr/bin/env bash
# People approve three files with one decision each. A grant then lets the requester sign alone, also after a restart of the
# coordinator and without one device, until its count is used. Another grant ends when a person refuses it.
# shellcheck source=deploy/acceptance/lib.sh
. "$(dirname "$0")/lib.sh"
cd "$work"
umask 077

# at NAME COMMAND...: runs it as that person, who has only a card, its PIN and the connection file.
at() {
  local who=$1
  shift
  COUNTERSIGN_HOME=$work/$who COUNTERSIGN_CARD=$who.card COUNTERSIGN_PIN_FILE=$who.pin COUNTERSIGN_CONNECTION=team.connection \
    "$countersign" "$@"
}
# says STATUS PATTERN COMMAND...: the command exits so, and its output has the pattern.
says() {
  local status=$1 pattern=$2 got=0
  shift 2
  "$@" >said 2>&1 || got=$?
  { [ "$got" -eq "$status" ] && grep -q -- "$pattern" said; } || fail "exit $got, want $status and '$pattern': $*: $(cat said)"
}
# ask COMMAND...: the requester's command must wait for people. Prints the request's id.
ask() { expect 4 "$countersign" "$@" --wait 0 2>said; }
verified() { openssl dgst -sha256 -verify main.pem -signature "$1.sig" "$1" >/dev/null || fail "the signature of $1"; }

for person in ada bo cy; do
  echo "the PIN of $person" >$person.pin
  says 0 '' at $person card new $person --output $person.enrol
done
says 0 '' "$countersign" up --bits 2048 --devices 3 --threshold 2 --heartbeat-sources 0 --people ada.enrol,bo.enrol,cy.enrol --wait 300
says 0 '' "$countersign" connection --output team.connection
"$countersign" key public main >main.pem
for name in a b c one two three; do echo "the file $name" >$name.txt; done

id=$(ask sign a.txt b.txt c.txt)
for person in ada bo; do says 0 'c.txt' at $person approve "$id" --yes; done
says 0 '' "$countersign" sign a.txt b.txt c.txt --evidence
for name in a b c; do verified $name.txt; done
says 0 'bo (person)' "$countersign" verify b.txt b.txt.sig --evidence b.txt.evidence
say "ada and bo each approved three files at once"

id=$(ask grant --count 2 --valid 2h)
says 0 'grant' at ada approve "$id" --yes
says 3 'not approved' "$countersign" sign one.txt --grant
says 0 'grant' at cy approve "$id" --yes
says 0 "$id" "$countersign" grant --count 2 --valid 2h
says 0 '' "$countersign" sign one.txt --grant
for node in coordinator amber; do says 0 '' "$countersign" node kill $node; done
says 0 '' "$countersign" node start coordinator
until_true 60 "$countersign" grant list
says 0 '' "$countersign" sign two.txt --grant
for name in one two; do verified $name.txt; done
says 3 'used up' "$countersign" sign three.txt --grant
say "under a grant of two, the requester signed two files alone and no third"

id=$(ask grant --count 5)
for person in ada bo; do says 0 '' at $person approve "$id" --yes; done
says 0 '' at cy refuse "$id" --reason 'not this week'
says 3 'not this week' "$countersign" sign three.txt --grant "$id"
until_true 60 grep -rq "$id" "$nodes/basalt"
say "cy ended an approved grant"
