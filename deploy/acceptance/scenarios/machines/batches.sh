# shellcheck shell=bash disable=SC2154
# One batch signs three files, each with its evidence. A grant signs until it is used up or ended.

for name in a.txt b.txt one.txt two.txt three.txt; do echo "the file $name" >"$name"; done
head -c 2000000 /dev/zero >c.bin

must cs sign a.txt b.txt c.bin --evidence
for name in a.txt b.txt c.bin; do verifies $name; done
says 0 'batch' cs verify c.bin c.bin.sig --evidence c.bin.evidence --require key=main

grant=$(cs request grant --count 2 --valid-for 1h 2>said)
must cs sign one.txt --grant "$grant" --evidence
says 0 'grant' cs verify one.txt one.txt.sig --evidence one.txt.evidence --require key=main
says 0 'may sign unseen documents with key main, 1 of 2 used' cs status
says 0 'did not see this document' cs request list --state signed --text "$grant"
must cs sign --grant two.txt
verifies two.txt
says 3 'used up, 2 of 2' cs sign three.txt --grant "$grant"
# The same document needs no further slot.
must cs sign one.txt --grant "$grant" --output again.sig
must cmp one.txt.sig again.sig
says 0 'used-up' cs request grant list
says 0 'its requester ended it' cs request grant end "${grant:0:12}"
says 0 'its requester cancelled it' cs request cancel "$(cs request grant --count 1 --valid-for 1h 2>said)"
says 3 'its requester ended it' cs sign one.txt --grant "$grant" --output late.sig
absent three.txt.sig late.sig
# A partly finished command goes on under the next grant.
partly=(cs sign one.txt two.txt --as openpgp --evidence --grant)
says 3 'used up' "${partly[@]}" "$(cs request grant --count 1 --valid-for 1h 2>said)"
says 0 'one.txt was already signed' "${partly[@]}" "$(cs request grant --count 1 --valid-for 1h 2>said)"
