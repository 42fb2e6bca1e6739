# shellcheck shell=bash
# Sourced after lib.sh by the scripts that run several checks on one ring.

# run_checks DIRECTORY [NAME...]: runs the named scripts of the directory, or all, and then stops the ring.
# A check gets the launcher as $CS and the ring under $COUNTERSIGN_HOME, starts in an empty directory, and leaves the ring usable.
# shellcheck disable=SC2154 # lib.sh sets work and countersign.
run_checks() {
  local directory=$1 checks=("$1"/*.sh) failed=() check name start
  shift
  if [ $# -gt 0 ]; then
    checks=()
    for name; do checks+=("$directory/$name.sh"); done
  fi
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
}
