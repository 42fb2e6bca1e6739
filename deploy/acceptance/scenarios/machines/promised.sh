# shellcheck shell=bash disable=SC2154
# A record is signed, and the coordinator fails to store it. Its signers sign no other, doctor says so, and its advice finishes it.
must cs ring record --format json
number=$(($(jq .record said) + 1))
obstacle=$nodes/coordinator/records/$(printf %06d "$number").jws
mkdir -p "$obstacle/obstacle"
says '[245]' '' cs member extend --days 900 --wait 0
soon 1 "record $number: was signed by .*ring take --promised" cs doctor
rm -r "$obstacle"
says 0 "record $number of ring local is active" cs ring take --promised --yes --wait "$limit"
says 0 'no running device is bound' cs ring take --promised
