#!/usr/bin/env bash
# Runs one countersign command of a scenario. Starting Java costs more than most commands do, so it goes to the scenario's
# CommandServer if it can, and otherwise to $LAUNCHER. Its output appears when it has ended, the messages first.
set -euo pipefail

# These serve, read their input, depend on their process, or would stay logged in to a token.
needs_a_process() {
  [ -z "${COLD:-}" ] && [ "$PWD" = "$COMMAND_DIRECTORY" ] || return 0
  case "$* " in
    'up '* | 'demo '* | 'serve '* | 'lab drill '* | 'node run '* | 'node update '* | 'member account consent '*) return 0 ;;
    'ring ceremony run '* | 'ring ceremony resume '* | 'ring ceremony table '* | 'ring ceremony rehearse '*) return 0 ;;
  esac
  case " $* ${COUNTERSIGN_CARD:-} " in
    *' - '* | *' /dev/'* | *' --table '* | *pkcs11:*) return 0 ;;
  esac
  return 1
}

# The processes of a ring and its ceremony inherit the options.
[ "$1" != up ] || export JAVA_TOOL_OPTIONS="${JAVA_TOOL_OPTIONS:-} $NODE_JIT"
if needs_a_process "$@"; then exec "$LAUNCHER" "$@"; fi
exec 4>"$COMMAND_SERVER/lock"
flock --nonblock 4 || exec "$LAUNCHER" "$@" 4>&-

call=$(mktemp -d "$COMMAND_SERVER/call.XXXXXX")
trap 'rm -r "$call"' EXIT
printf '%s\0' "$@" >"$call/arguments"
env -0 >"$call/environment"
mkfifo "$call/done"
exec 5<>"$call/done" 6<>"$COMMAND_SERVER/calls"
echo "$call" >&6
until read -r -t 1 -u 5 || [ -s "$call/exit" ]; do
  kill -0 "$(cat "$COMMAND_SERVER/pid")" 2>/dev/null && continue
  echo "the command server has ended: $(tail "$COMMAND_SERVER/log" "$call/err" 2>&1)" >&2
  exit 70
done
cat "$call/err" >&2
cat "$call/out"
exit "$(<"$call/exit")"
