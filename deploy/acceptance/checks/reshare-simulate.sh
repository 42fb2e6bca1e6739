#!/usr/bin/env bash
# Resharing on virtual time: kill -9 of each role at each persisted step, then SEEDS runs with random faults.
. "$(dirname "$0")/../lib.sh"
say "seed $seed"
"$countersign" lab drill simulate --reshare --every-step 2>"$work/talk" | sed 's/^/   | /' || fail "a crash at one step broke a resharing"
"$countersign" lab drill simulate --reshare --seeds "${SEEDS:-50}" --from "$seed" 2>"$work/talk" | sed 's/^/   | /' || fail "a seed broke a resharing"
