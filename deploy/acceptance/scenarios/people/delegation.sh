# shellcheck shell=bash disable=SC2154
# Substitution and a role for locked keys, and plain delegation. One person counts once.
# delegate NAME OPTION...: prints the certificate's id.
delegate() {
  says 0 'can approve and refuse' at "$1" card delegate "$@" --yes
  awk '$1 == "delegation" { print $2 }' said
}
# destroyed ID: no node has a copy of the key for that certificate any more.
destroyed() { grep -q '"wrapped":""' "$nodes"/vault-*/held/delegations/"$1.copy"; }
# signed FILE KEY PATTERN: it gets a valid signature, whose evidence has the pattern.
signed() {
  must cs sign "$1" --key "$2" --evidence --wait "$limit"
  says 0 "$3" cs verify "$1" "$1.sig" --evidence "$1.evidence" --require "key=$2"
}
for name in a b c; do echo "the file $name" >$name; done

short=$(delegate eve --to cy --until 20s)
must on vault-2 member invite vault-2 desk
approved member add-role desk --holders ada,cy --held-at vault-2 --invitation desk.invitation --key nightly
id=$(ask sign a --key main)
eventually destroyed "$short"
says 3 'ended\|expired' at cy approve "$id" --for eve --yes

# One of three delegates does not sign, and two do. The node stores no piece of the key, so after a kill -9 the first signs again.
joint=$(delegate eve --to ada,cy,dee --need 2 --until "$(date -u -d '+10 days' +%F)")
must at dee approve "$id" --yes
says 3 'dee already counts' at dee approve "$id" --for eve --yes
says 4 '1 more of cy' at ada approve "$id" --for eve --yes
says 4 '' cs sign a --key main --wait 1
reboot_nodes vault-1
await_held_keys vault-1
says 4 'ada has signed, but must do so again' at cy approve "$id" --for eve --yes
says 0 'acting    ada for eve' at ada approve "$id" --for eve --yes
signed a main 'ada and cy for eve, until'

says 3 'add --plain' at dee card delegate dee --to ada --until 1d --yes
plain=$(delegate dee --plain --to ada --until 1d)
says 3 loop at ada card delegate ada --plain --to dee --until 1d --yes
id=$(ask sign b --key nightly)
must at ada approve "$id" --for dee --yes
says 3 'ada already counts' at ada approve "$id" --for desk --yes
must at cy approve "$id" --for desk --yes
signed b nightly 'ada for dee, until'
has said 'cy as desk'

# A revoked delegation no longer counts, nor does the approval that was given under it.
id=$(ask sign c --key nightly)
must at ada approve "$id" --for dee --yes
says 0 'is revoked' at dee card revoke-delegation "${plain:0:8}"
must at cy approve "$id" --yes
says 4 '' cs sign c --key nightly --wait 2
says 3 revoked at ada approve "$id" --for dee --yes
says 0 'ada, cy can act as desk' at cy card share-role desk
says 0 'refused .* for desk' at ada refuse "$id" --for desk --reason 'not this one'
must cs request cancel "$id"

# A delegation for one request unlocks the admin key, for a record that revokes another.
once=$(delegate eve --to dee --until 1d --keys swa --count 1)
id=$(ask member revoke-delegation "${joint:0:8}")
says 0 'also unlocks' at dee approve "$id" --for eve --yes
must destroyed "$once"
must at ada approve "$id" --yes
must cs member revoke-delegation "${joint:0:8}" --wait "$limit"
eventually destroyed "$joint"

# A revocation destroys the node's copy while the coordinator is down, and is completed later.
last=$(delegate eve --to ada --until 1d)
end_nodes hub
says '[1-9]' '' at eve card revoke-delegation "$last"
must destroyed "$last"
boot hub
eventually at eve card revoke-delegation "$last"
await_up amber basalt cobalt
