# shellcheck shell=bash disable=SC2154
# In Chromium, a person verifies the records, and helps to unlock the admin key for a change.
# At record version 6, they then approve a release under two keys, of which main is locked, and pause and resume a key.
approved key add code --type ed25519 --as any --unlock file
approved node add desk --local --role agents
console=https://localhost:$(free_address | cut -d: -f2)
eventually cs node configure desk --console "$console"
eventually curl -fsk "$console"
WORK=$work approvers=$approvers browse no-dealer
approved key delete code --yes
