# shellcheck shell=bash disable=SC2154
# The owners of a locked key approve one request for its refresh, after the command has exited.
finished ring upgrade --record-version 6 --yes
says '[45]' 'also unlocks key release' cs key refresh release swa --yes --wait 0
id=$(json '.requests[] | select(.name | startswith("unlock-for-record-")) | .id' at pia inbox | tr -d '"')
approve "$id" pia ravi
soon 0 "$id.*completed" at pia inbox --all
says 0 'key release is in epoch' cs key refresh release swa --wait "$limit"
file=$(document)
approved sign "$file" --key release
verifies "$file" "$work/release.pem"
