# shellcheck shell=bash disable=SC2154
# The owners of a locked key approve one request for its refresh, after the command has exited.
# The step limited has made the key.
says '[45]' 'also unlocks key strict' cs key refresh strict swa --yes --wait 0
id=$(json '.requests[] | select(.name | startswith("unlock-for-record-")) | .id' at pia inbox | tr -d '"')
approve "$id" pia ravi
soon 0 "$id.*completed" at pia inbox --all
says 0 'key strict is in epoch' cs key refresh strict swa --wait "$limit"
file=$(document)
approved sign "$file" --key strict --as openpgp
must sq verify --signer-cert "$work/strict.asc" --detached "$file.asc" "$file"
