# shellcheck shell=bash disable=SC2154
# The ceremony's cards are taken from their node, and people read, approve, refuse and withdraw with them at terminals.
# A restart of the coordinator between two approvals loses nothing.
ring=$COUNTERSIGN_HOME/rings/local
# terminal NAME ARGUMENT...: it has the ring's record, a requester's keys and that card.
terminal() { COUNTERSIGN_HOME=$PWD/$1 COUNTERSIGN_CARD=$1/$1.p12 COUNTERSIGN_PIN_FILE=$1/$1.pin cs "${@:2}"; }
for name in ada alan anna; do
  mkdir -p $name/rings/local
  cp -a "$ring/ring.jws" "$ring/client" $name/rings/local/
  mv "$nodes/agents-amber/keys/$name."* $name/
done
# People decide at amber and at cobalt, where nobody will. Machines answer at basalt.
sed -i.machines -E 's/\{ agent = ("[a-z]+"), card = .*\}/{ agent = \1, policy = ask }/' "$nodes"/agents-{amber,cobalt}/node.conf
sed -i 's/journal = journal/journal = journal, tokens = on/' "$nodes/coordinator/node.conf"
# From here on, the nodes share a process, except those that a step kills.
own_process coordinator
CREDENTIALS_DIRECTORY=$work/credentials says 0 'ONE PROCESS' cs up --one-process --wait 600

head -c 3000 /dev/urandom >charter.pdf
id=$(ask sign charter.pdf)
soon 0 'waits for ada, alan, anna' cs status --all
for name in ada alan; do
  says 0 "^$id  open  .*charter.pdf, 3000 bytes" terminal $name inbox
  terminal $name inbox "$id" --output $name/read.pdf 2>said | grep -v '^state\|^device\|^approv' >$name.sheet
  must cmp $name/read.pdf charter.pdf
done
must cmp ada.sheet alan.sheet

says 3 'add --yes' terminal ada approve "$id" --non-interactive
must terminal ada approve "$id" --non-interactive --yes
says 0 'waits for alan$' terminal anna refuse "$id" --reason 'I know the bearer'
says 0 'waits for ada, alan$' terminal ada request withdraw "$id"
says 3 approval:refused terminal anna approve "$id" --yes
says 2 'no request' terminal ada approve "${id//[0-7]/8}"
echo 00000000 >wrong.pin
says 1 '' terminal ada approve "$id" --pin-file wrong.pin
says 3 '' terminal ada approve "$id" --card alan/alan.p12 --agent nobody --yes

must terminal ada approve "$id" --yes
"$countersign" request watch "$id" --wait 600 >watched 2>watch.log &
watching=$!
restart_nodes coordinator
soon 0 '^you  *approved' terminal ada inbox "$id"
must json '.decision == "approved"' terminal alan approve "$id" --yes
wait $watching || fail "watch: $(cat watch.log)"
has watched "^$id signed$"
must cs sign charter.pdf
verifies charter.pdf
says 3 request:ended terminal alan request withdraw "$id"

for name in ada alan anna; do mv $name/$name.* "$nodes/agents-amber/keys/"; done
for node in agents-amber agents-cobalt; do mv "$nodes/$node"/node.conf{.machines,}; done
stop_and_start_nodes agents-amber agents-cobalt

# A monitor has only an access token and the coordinator's certificate.
must cs member token create monitor --output monitor.token
cs member token certificates >coordinators.pem
monitor=(--cacert coordinators.pem -H "Authorization: Bearer $(cat monitor.token)")
soon 0 '^countersign_node_log_head_seconds{' metrics "${monitor[@]}"
must cs member token end monitor
says 0 bad-token metrics "${monitor[@]}"
await_up ada dora
