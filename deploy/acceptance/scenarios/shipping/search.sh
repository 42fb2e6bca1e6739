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
