# shellcheck shell=bash disable=SC2154
# Ada forgets her PIN and gets a new card. The old one no longer counts, and the new one unlocks every key.
mv "$people/ada.card" old.card
echo 'not the PIN of ada' >wrong.pin
says 1 'wrong PIN' at ada inbox --card old.card --pin-file wrong.pin
new_card ada
cheapen ada
change=(member replace-card "$people/ada.enrol" --words "$(words_of ada)" --lose-key swa)
id=$(ask "${change[@]}")
says 3 card at ada approve "$id" --yes
says 0 ada at cy approve "$id" --yes
has said '^Ring change: accept losing the admin key swa for good'
approvers='cy dee' finished "${change[@]}"
says 3 card at ada inbox --card old.card
locks_follow

# Eve's file may be stolen. Her key is destroyed without her card, also at a node that is down.
end_nodes vault-1
for node in vault-1 vault-2; do says 2 "destroyed at $node" on $node card destroy eve --yes; done
boot vault-1
await_held_keys vault-1
says 1 'vault-1: .*destroyed.*vault-2: .*destroyed' at eve card enrol --force
finds card-lost 'held card of eve'
soon 2 'held key of eve: at vault-2.*destroyed' cs doctor --all
