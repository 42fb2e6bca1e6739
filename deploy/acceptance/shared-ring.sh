#!/usr/bin/env bash
# Starts one default ring and runs the checks of on-ring/ on it: those that are named as arguments, or all.
# A check gets the launcher as $CS and the ring under $COUNTERSIGN_HOME, starts in an empty folder, and leaves the ring usable.
# shellcheck source=deploy/acceptance/lib.sh
. "$(dirname "$0")/lib.sh"

checks=("$root"/deploy/acceptance/on-ring/*.sh)
if [ $# -gt 0 ]; then
  checks=()
  for name; do checks+=("$root/deploy/acceptance/on-ring/$name.sh"); done
fi

expect 0 "$countersign" up --wait 300 >"$work/up.log" 2>&1
failed=()
for check in "${checks[@]}"; do
  name=$(basename "$check" .sh)
  start=$SECONDS
  mkdir "$work/$name"
  if (cd "$work/$name" && CS=$countersign bash "$check"); then
    say "$name: passed, $((SECONDS - start)) s"
  else
    say "$name: FAILED"
    failed+=("$name")
  fi
done
expect 0 "$countersign" down
[ -z "$(leftovers)" ] || fail "left behind: $(leftovers)"
[ ${#failed[@]} -eq 0 ] || fail "${failed[*]}"
