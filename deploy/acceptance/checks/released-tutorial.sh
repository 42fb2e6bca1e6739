#!/usr/bin/env bash
# This build runs the commands of each release's tutorial, from 0.4.0 on, with the same exit codes. No release needs to be built.
# CS may name another launcher.
# shellcheck source=deploy/acceptance/scenarios/library.sh
. "$(dirname "$0")/../scenarios/library.sh"
# shellcheck source=deploy/acceptance/library/releases.sh
. "$(dirname "$0")/../library/releases.sh"

[ -f "$frozen/$latest/tutorial.sh" ] || fail "the tutorial of release $latest is not frozen"
mkdir "$work/bin"
ln -s "$(realpath "${CS:-$countersign}")" "$work/bin/countersign"
for version in "${releases[@]}"; do
  program=$frozen/$version/tutorial.sh
  [ -f "$program" ] || continue
  mkdir "$work/$version"
  cd "$work/$version"
  COUNTERSIGN_HOME=$PWD/home SECONDS=0
  PATH=$work/bin:$PATH bash "$program" >"$work/output" 2>&1 </dev/null || fail "the tutorial of $version: $(excerpt "$work/output")"
  say "all $(grep -c '^\$ ' "$work/output") commands of the tutorial of $version kept their exit codes, $SECONDS s"
done
