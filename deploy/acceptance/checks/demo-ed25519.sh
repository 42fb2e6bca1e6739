#!/usr/bin/env bash
# The demo signs with an Ed25519 key while it kills devices. Without libsodium it says what to install.
# shellcheck source=deploy/acceptance/scenarios/library.sh
. "$(dirname "$0")/../scenarios/library.sh"
cd "$work"
file=$(document)
demo=("$countersign" demo "$file" --type ed25519 --bits 2048 --devices 3 --threshold 2 --heartbeat-sources 1)
COUNTERSIGN_CLIENT_OPTS=-Dcountersign.libsodium=absent says 1 'apt-get install libsodium23' "${demo[@]}"
says 0 'signed without amber' "${demo[@]}"
verifies_ed25519 "$file" "$file.public.pem"
