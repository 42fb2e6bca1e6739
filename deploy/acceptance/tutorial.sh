#!/usr/bin/env bash
# Runs the commands of docs/start/tutorial.md and compares their output with the page. CS may name another launcher, such as the tarball's.
# VERBOSE=1 shows all output, for updating the page.
#
# In a "console" block, a line that starts with "$ " is a command, and each line after it must occur in that command's output.
# A command must exit with 0, unless "echo $?" follows it.
# shellcheck source=lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=page.sh
. "$(dirname "$0")/page.sh"

countersign=$(realpath "${CS:-$countersign}")
PATH="$(dirname "$countersign"):$PATH"
unset COUNTERSIGN_RING COUNTERSIGN_CARD COUNTERSIGN_CONNECTION
mkdir "$work/tutorial"
mapfile -t lines < <(console_lines "$root/deploy/docs/start/tutorial.md")
cd "$work/tutorial"

status=0 commands=0 missing=0
for index in "${!lines[@]}"; do
  line=${lines[index]}
  if [ "$line" = '$ echo $?' ]; then
    echo "$status" >"$work/output"
  elif [[ $line == '$ '* ]]; then
    command=${line#'$ '} status=0 commands=$((commands + 1))
    say "$command"
    eval "$command" >"$work/output" 2>&1 </dev/null || status=$?
    [ -z "${VERBOSE:-}" ] || cat "$work/output"
    next=$(printf '%s\n' "${lines[@]:index+1}" | awk '/^\$ / && !seen++')
    [ "$status" -eq 0 ] || [ "$next" = '$ echo $?' ] || fail "exit $status: $(cat "$work/output")"
  elif [ -n "$line" ] && [ "$line" != ... ]; then
    if ! printed "$line" "$work/output"; then
      missing=$((missing + 1))
      say "NOT PRINTED: $line"
      cat "$work/output"
    fi
  fi
done
[ "$commands" -gt 0 ] || fail "the tutorial has no commands"
[ "$missing" -eq 0 ] || fail "$missing lines of the tutorial were not printed"
secrets=$(find "$COUNTERSIGN_HOME" -name '*.card' -o -name '*.pin' -o -name 'ada*.p12')
[ -z "$secrets" ] || fail "the ring's home holds a person's secret: $secrets"
say "all $commands commands of the tutorial printed what it shows"
