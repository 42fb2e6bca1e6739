# shellcheck shell=bash disable=SC2154
# A ceremony between parties that know only the plan's hash and the table's address. A party that is killed comes back.
parties=(amber basalt cobalt hub operator)
table=$(free_address)
cat >ring.conf <<END
version = 2, ring = team, lead = amber
devices = [ $(for name in amber basalt cobalt; do echo "{ name = $name, address = \"$(free_address)\" }"; done) ]
people = [ $(for name in ada bo cy dee; do echo "{ name = $name, enrolment = \"$people/$name.enrol\" }"; done) ]
administrator { enrolment = "$people/ada.enrol" }
coordinators = [ { name = hub, address = "$(free_address)", api = "$(free_address)" } ]
requesters = [ { name = operator } ]
keys = [
  { name = swa, purpose = admin, bits = 2048, threshold = 2, quorum = 2 }
  { name = main, purpose = document, bits = 2048, threshold = 2, quorum = 2, modes = [ parallel, serial ], unlock = request }
  { name = ed, type = ed25519, purpose = document, threshold = 2, quorum = 2, unlock = request }
  { name = nightly, purpose = document, bits = 2048, threshold = 2, quorum = 2 }
]
END
declare -A joined
# open_table: a new plan, and the table, which prints each party's command.
open_table() {
  says 0 '2 people (.*) could sign alone' cs ring ceremony plan ring.conf --output "$(next plan).plan"
  with_cards ada
  rm -f table.log
  "$countersign" ring ceremony table "$(newest ./*.plan)" --listen "$table" --home "$work/machines/table" "${cards[@]}" 2>table.log &
  joined[table]=$!
  eventually grep -q 'join .*--seat operator' table.log
}
# join PARTY OPTION...
join() {
  local words
  read -ra words < <(grep "join .*--seat $1 " table.log)
  "${JOINER:-$countersign}" "${words[@]:1}" --home "$work/machines/$1" "${@:2}" 2>>"$1.log" &
  joined[$1]=$!
}
# all_end STATUS
all_end() {
  local party
  for party in "${!joined[@]}"; do
    wait "${joined[$party]}" && status=0 || status=$?
    [ "$status" -eq "$1" ] || fail "$party: exit $status, want $1: $(tail "$party.log")"
  done
}
private_files() { find "$work/machines" -name '*.pem' -o -name '*.p12' -o -name '*.pin' -o -name secrets; }
# As $countersign, with one more file on the class path.
other_software() { exec java -XX:TieredStopAtLevel=1 -cp "$(product_path):$root/LICENSE" io.countersign.deploy.Main "$@"; }

# One device runs other software: everybody stops.
open_table
says 1 '' cs ring ceremony table 1.plan --listen "$(free_address)" --home no-card
with_cards cy
says 3 '' cs ring ceremony table 1.plan --listen "$(free_address)" --home other-card "${cards[@]}"
says 6 '' cs ring join --plan "$(printf '%064d' 0)" --seat amber --table "$table" --home stranger
JOINER=other_software join cobalt --accept-roster
for party in amber basalt hub operator; do join $party --accept-roster; done
all_end 6
has amber.log 'cobalt.*software\|software.*cobalt'
none "keys are left" private_files

# One person sees another roster than they were told: everybody stops.
open_table
join basalt --roster "$(printf '%064d' 0)"
for party in amber cobalt hub operator; do join $party --accept-roster; done
all_end 3
has amber.log 'ceremony:declined: basalt'
none "keys are left" private_files

open_table
for party in "${parties[@]}"; do join "$party" --accept-roster; done
# Lines of the transcript: 3 to 7 are the hellos, 8 the roster, 9 to 13 the agreements; then amber deals for a while.
has_lines() { [ "$(wc -l <"$work/machines/table/rings/.team.ceremony/transcript")" -ge "$1" ]; }
for death in operator:5 hub:8 basalt:11 amber:14; do
  eventually has_lines "${death#*:}"
  kill -9 "${joined[${death%:*}]}"
  wait "${joined[${death%:*}]}" 2>/dev/null || true
  join "${death%:*}" --accept-roster
done
all_end 0
absent "$work/machines/amber/rings/team/nodes/basalt"
none "a card or PIN is on a node" find "$work/machines" -name '*.card' -o -name '*.pin'

use_ring "$work/machines/operator" team
remember "nodes=$work/nodes" 'approvers=ada dee'
boot amber basalt cobalt hub

transcript=$(newest "$work"/machines/table/ceremonies/team-*/transcript)
cp "$(dirname "$transcript")/team.connection" "$people/ring.connection"
says 0 'card of the temporary administrator ada' cs ring ceremony verify "$transcript" --plan ring.conf --certificates certificates
must openssl verify -CAfile certificates/swa.pem certificates/{amber,basalt,cobalt,ada,bo,cy,dee}.pem
must openssl verify -CAfile certificates/temporary/administrator.pem certificates/temporary/{amber,cy,table}.pem
cp certificates/swa.pem "$work"

# What a crash may have left at a party is cleared away, and the party stays.
mkdir -p "$work/machines/amber/rings/.team.ceremony/seats/amber"
cp 3.plan "$work/machines/amber/rings/.team.ceremony/plan"
must on amber ring ceremony abort --yes
absent "$work/machines/amber/rings/.team.ceremony"
must test -f "$nodes/amber/node.conf"
await_up amber basalt cobalt
keep_public_key
