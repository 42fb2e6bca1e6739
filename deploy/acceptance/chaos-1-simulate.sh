#!/usr/bin/env bash
# Issue 7, item 1: whole rings on virtual time, each seed another; then protocol bugs are planted, and found within 1,000 seeds each.
# SEEDS runs; FULL=1: 20,000 runs (about 40 minutes on two cores).
. "$(dirname "$0")/lib.sh"
seeds=${SEEDS:-400}
if [ "${FULL:-}" = 1 ]; then
  seeds=${SEEDS:-20000}
fi
say "seed $seed"
"$countersign" drill simulate --seeds "$seeds" --from "$seed" 2>"$work/talk" | sed 's/^/   | /' || fail "a seed broke: countersign drill simulate --from SEED --trace shows it"
"$countersign" drill simulate --people --seeds "$seeds" --from "$seed" 2>"$work/talk" | sed 's/^/   | /' || fail "a seed with people broke"
java -Xmx1500m \
  -Dplanted.folder=deploy/acceptance/planted-simulate \
  -cp "$(test_classpath)" io.countersign.deploy.planted.PlantedBugs "$root" "$@" >"$work/planted" 2>"$work/talk" || {
  grep -E '^(found|MISSED|[0-9]+ planted)' "$work/planted"
  fail "a planted bug was not found"
}
grep -E '^(found|[0-9]+ planted)' "$work/planted" | sed 's/^/   | /'
