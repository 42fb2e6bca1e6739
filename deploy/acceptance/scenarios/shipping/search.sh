# shellcheck shell=bash disable=SC2154
# A file is found by its SHA-256, and a change of the ring by what it did.
seq 1000 >notes.txt
sum=$(sha256sum notes.txt | cut -d' ' -f1)
must cs sign notes.txt --key ed --as openpgp --wait "$limit"
says 0 "file  *notes.txt, 3893 bytes, SHA-256 $sum, format openpgp" cs request list --text "$sum"
says 0 'document .*add .*ravi' cs request list --key swa --text ravi
# The devices' own logs agree with that history.
soon 0 '^complete: ' cs audit signatures --key ed --since 1d
says 0 "\"signed\",\"signed\",\"ed\",.*$sum" cs audit signatures --key ed --csv
says 0 '"discrepancies":0,"complete":true' cs audit signatures --key ed --format json

# A signature finds its request: an Ed25519 one even without its file.
says 0 'yes: the ring signed notes.txt.asc with key ed' cs request list --signature notes.txt.asc
seq 999 >other.txt
says 10 '^changed: ' cs request list --signature notes.txt.asc --document other.txt
says 1 'holds no signature' cs request list --signature notes.txt
must openssl dgst -sha256 -sign "$work/root.key" -out foreign.sig notes.txt
says 11 '^no: ' cs request list --signature foreign.sig --document notes.txt

# With only a card, an approver gets from a signed package to its evidence.
cp "$root"/deploy/client/src/test/resources/rpm/widget{,.src}.rpm .
approved sign widget.rpm widget.src.rpm --as rpm --key granted
says 0 'use --signature' at pia request list --text "$(sha256sum widget-signed.rpm | cut -d' ' -f1)"
says 0 'approved  *pia, ravi' at pia request list --signature widget-signed.rpm
must at pia request download "$(asked | cut -c-12)" --evidence -o found.sig
says 0 'of 2 in batch' cs verify widget-signed.rpm --evidence found.evidence --require key=granted --ring local
# Pia approves nothing for the key ed, so she cannot conclude that the ring did not sign.
says 12 '^unknown: .*valid signature of key ed' at pia request list --signature notes.txt.asc --document notes.txt

# A copy of an imported key signs without the ring, and the devices' logs show it.
must openssl genrsa -out copied.key 2048
must openssl dgst -sha256 -sign copied.key -out outside.sig notes.txt
cat >keys.conf <<END
version = 2, ring = local, lead = amber
keys = [ { name = copied, purpose = document, bits = 2048, threshold = 2, quorum = 2, agents = [ pia, ravi ], import = "$PWD/copied.key" } ]
END
must cs key add keys.conf --as any --unlock file --wait "$limit"
soon 6 'key copied .*THE KEY EXISTS OUTSIDE THE RING' at pia request list --signature outside.sig
has said 'the key was imported'
says 12 '"answer" *: *"unknown"' cs request list --signature outside.sig --format json
