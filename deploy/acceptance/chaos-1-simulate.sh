#!/usr/bin/env bash
# Simulates a whole ring on virtual time for each seed. It then plants protocol bugs, each of which must be found within 1,000 seeds.
# SEEDS runs of machines and of people, RESHARES of resharing, and LIVES. FULL=1: 18,000 + 1,000 + 1,000 + 5,000.
. "$(dirname "$0")/lib.sh"
if [ "${FULL:-}" = 1 ]; then
  machines=${SEEDS:-18000} people=${SEEDS:-1000} reshares=${RESHARES:-1000} lives=${LIVES:-5000}
else
  machines=${SEEDS:-400} people=${SEEDS:-400} reshares=${RESHARES:-10} lives=${LIVES:-20}
fi
# simulate COUNT [OPTION]
simulate() {
  "$countersign" lab drill simulate --from "$seed" --seeds "$@" 2>"$work/talk" | sed 's/^/   | /' || fail "a seed broke: the command above shows it"
}
say "seed $seed"
simulate "$machines"
simulate "$people" --people
simulate "$reshares" --reshare
simulate "$lives" --lives
# Most lives have no dealer anyway, so the same seeds would repeat them.
seed=$((seed + lives))
simulate "$lives" --lives --no-dealer
java -Xmx1500m \
  -Dplanted.folder=deploy/acceptance/planted-simulate \
  -cp "$(test_classpath)" io.countersign.deploy.planted.PlantedBugs "$root" "$@" >"$work/planted" 2>"$work/talk" || {
  grep -E '^(found|MISSED|[0-9]+ planted)' "$work/planted"
  fail "a planted bug was not found"
}
grep -E '^(found|[0-9]+ planted)' "$work/planted" | sed 's/^/   | /'
