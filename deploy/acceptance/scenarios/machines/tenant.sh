# shellcheck shell=bash disable=SC2034,SC2154
# Devices join from other machines, for which separate homes stand. A tenant brings a device, people, a key and a requester:
# only its people sign with that key, and the parent cannot reshare it.
people=$work/people pin=$(fingerprint)
new_cards parent-1 parent-2 tenant-1 tenant-2
cheapen tenant-1 tenant-2
share_connection

words=$(cs ring join --device fern --address "$(free_address)" --beats "$(free_address)" --home "$PWD/fern" 2>said)
says 6 'other words' cs device add fern.join --no-key --words "x$words"
says 0 'countersign ring join fern.welcome' cs device add fern.join --no-key --words "$words"
says 6 'another ring' cs ring join fern.welcome --fingerprint "$(printf '%064d' 0)" --home "$PWD/fern"
says 0 'start it' cs ring join fern.welcome --fingerprint "$pin" --home "$PWD/fern"
says 0 'without a directory in this home: fern\. ' cs up --wait "$limit"
run_node fern "$countersign" node run --conf "$PWD/fern/rings/local/nodes/fern/node.conf"
must cs member add "$people"/tenant-{1,2}.enrol --device fern,amber --no-key --accept-enrolments
must cs member add "$people"/parent-{1,2}.enrol --device amber --key main --accept-enrolments
await_up fern

cat >keys.conf <<END
version = 2, ring = local, lead = fern
keys = [ { name = ferry, purpose = document, bits = 2048, threshold = 2, quorum = 2, devices = [ fern, amber ], agents = [ tenant-1, tenant-2 ] } ]
END
must cs key add keys.conf --output keys.plan
table=$(free_address)
"$countersign" ring ceremony table keys.plan --listen "$table" --home "$PWD/table" >table.log 2>&1 &
relay=$!
"$countersign" ring join keys.plan --seat fern --table "$table" --accept-roster --home "$PWD/fern" >seat.log 2>&1 &
must cs ring join keys.plan --seat amber --table "$table" --accept-roster
wait $! || fail "$(cat seat.log)"
wait $relay || fail "$(cat table.log)"
says 0 'added keys: ferry' cs key add table/ceremonies/local-*/transcript --as any --unlock file
cs key public ferry >ferry.pem

words=$(cs node new shop --role requester --home shop 2>said)
approvers='tenant-1 tenant-2' approved member add-requester shop.join --key ferry --words "$words"
has said 'requester shop is added'
must cs node install shop.welcome --fingerprint "$pin" --home shop
echo 'a ticket' >ticket
id=$(ask sign ticket --key ferry --home shop)
says '[1-9]' '' at parent-1 approve "$id" --yes
approve "$id" tenant-1 tenant-2
must cs sign ticket --key ferry --wait "$limit" --home shop
verifies ticket ferry.pem

id=$(ask key reshare ferry --devices amber,basalt --approvers parent-1,parent-2)
has said 'approvers of key ferry must consent'
says '[1-9]' '' at parent-1 approve "$id" --yes
must cs request cancel "$id"
none "basalt has a share of the tenant's key" find "$nodes/basalt" -name 'ferry-*'

# The tenant gives up its device, and keeps its key on the parent's.
approvers='tenant-1 tenant-2'
approved key reshare ferry --devices amber,basalt --approvers tenant-1,tenant-2
must cs device remove fern --yes --wait "$limit"
end_nodes fern
file=$(document)
approved sign "$file" --key ferry --home shop
verifies "$file" ferry.pem

must cs key delete ferry --yes
for name in tenant-1 tenant-2 parent-1 parent-2; do must cs member revoke $name --yes; done
