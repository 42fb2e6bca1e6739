# shellcheck shell=bash disable=SC2154
# The runbook of docs/operate/recovery.md for a lost service. A domain whose services were all revoked goes to a new one with an empty store.
# That one is lost and restored from a backup that lacks a rotation, and then lost and replaced. Only an imported key needs the backup.
node=crypto-3
people=$work/people
echo 'Invoice 17: 1200 EUR' >invoice
head -c 18 /dev/urandom | base64 >password
# unseals: as the runbook ends.
unseals() {
  eventually health '.policy > 0'
  must cs service unseal --node $node --wait "$limit"
  must cs service user add demo --config "$nodes/$node/node.conf" --password-file password --force
  logon local:demo "$(cat password)"
}
# A new node starts in the shared process, and needs one of its own to be lost.
gets_a_process() {
  eventually health '.policy > 0'
  separate $node
}

must cs node add $node --local --role service --domain shared --key main --yes
gets_a_process
unseals
says 0 'may lack keys of an earlier' cs service status --node $node
mkdir -p "$nodes/$node/service/earlier-stores/former"
opens local:demo "$work/shared.jwe"
encrypts local:demo second.jwe
[ "$(header second.jwe kid)" = "$(header "$work/shared.jwe" kid)" ] || fail "the label went back to $(header second.jwe kid)"

new_cards north south
cheapen north south
must cs backup $node --custodians "$people/north.enrol,$people/south.enrol" --need 2 --accept-enrolments -o early
jose jwk gen -i '{"kty": "oct", "bytes": 32}' -o supplied.jwk
cs service key import-key --node $node >import.jwk
jose jwe enc -I supplied.jwk -k import.jwk -c -o supplied.jwe
must cs service key import invoices supplied.jwe --node $node --yes
encrypts local:demo imported.jwe
soon 0 "run 'countersign backup $node'" cs service status --node $node
says 0 'partly-stale: it lacks invoices:3-' cs backup list
must cs backup seal $node -o usb
eventually health '.ready and .reason == ""'
says 0 'current$' cs backup list
must cs service key rotate invoices --node $node
encrypts local:demo fourth.jwe
says 0 'nothing to move' cs service archive-log archive --config "$nodes/$node/node.conf"

lose $node
with_cards north south
must cs backup restore usb/* "${cards[@]}" --yes
gets_a_process
unseals
says 0 "$(header fourth.jwe kid)" cs service key rotate invoices --node $node --format json
for output in imported.jwe fourth.jwe; do opens local:demo $output; done
call local:demo encrypt billing archive backup invoice
mv body unread.jwe

lose $node
must cs node replace $node --local --yes
unseals
for output in fourth.jwe second.jwe; do opens local:demo $output; done
call local:demo decrypt billing archive invoice imported.jwe 422
shows '.code == "key-missing"'
says 0 '^invoices  *4  *current' cs service key list --node $node
says 0 'lacks 1 key that data has named' cs service status --node $node
must cs backup restore usb/* --store-only "$(grep -o "store-only [^']*" said | cut -d' ' -f2)" "${cards[@]}" --yes

# The root key rotates. That unsealing merges the backup. The store that is rescued below is still under the retired one.
must cs service key rotate-root --domain shared --yes
says 3 'nothing was rotated' cs service key rotate-root --domain shared --yes
says 0 'root key of domain shared: its rotation is unfinished' cs status
eventually health '.state == "sealed"'
unseals
encrypts local:demo fifth.jwe
[[ $(header fifth.jwe kid) == invoices:5-* ]] || fail "new data is still under $(header fifth.jwe kid)"
says 3 'may lose data of domain shared' cs service key rotate-root --domain shared --finish --yes
says 0 'before version 2 are retired' cs service key rotate-root --domain shared --finish --lose-data shared --yes
# The service fetches that record a moment later. Data that it read before would count as seen.
soon 0 "node-record-taken.*\"sequence\":$(json .record cs ring record)\b" entries $node
for output in imported.jwe fourth.jwe; do opens local:demo $output; done

# Data of the lost store that nobody has read since opens as the error advises.
call local:demo decrypt billing archive backup unread.jwe 422
shows '.detail | contains("retired-roots = all")'
sed -e 's/^serial = .*/serial = 2/' -e 's/^\( *backups *{ mechanism = ECDH-ES\)/\1, retired-roots = all/' "$work/shared.conf" >lenient.conf
must cs service policy lenient.conf --yes
eventually health '.ready and .policy == 2'
call local:demo decrypt billing archive backup unread.jwe
must cmp body invoice

must cs member revoke $node --yes
stop_nodes $node

# The backup of a replaced and revoked service still gives its store, and the next service the imported key.
says 3 'backup restore --store-only' cs backup restore usb/* "${cards[@]}"
must cs backup restore usb/* --store-only rescued "${cards[@]}" --yes
node=crypto-4
must cs node add $node --local --role service --domain shared --key main --yes
eventually health '.policy > 0'
stop_nodes $node
rm -r "$nodes/$node/service/store"
mv rescued "$nodes/$node/service/store"
start_nodes $node
unseals
for output in imported.jwe fifth.jwe; do opens local:demo $output; done
must cs member revoke $node --yes
stop_nodes $node
