#!/usr/bin/env bash
# Runs an end-to-end scenario: the steps that scenarios/NAME.sh lists, in order, until one fails. It prints each step's time.
#
#   scenario.sh NAME [--until STEP | --only STEP,...] [--keep DIRECTORY [--from STEP | --clean]]
#
# --only skips all other steps, so name those that make the ring and its keys too. .ci/checks has lists that work.
# --keep works in that directory and leaves the ring running. --from continues there, and --clean stops the ring and deletes it.
# COLD=1 starts a process for every command, as a user does. FULL=1 raises the counts.
# shellcheck source=deploy/acceptance/scenarios/library.sh
. "$(dirname "$0")/../scenarios/library.sh"

usage() { fail "$1. Usage: scenario.sh NAME [--until STEP | --only STEP,...] [--keep DIRECTORY [--from STEP | --clean]]"; }

scenario=${1:-} first='' last='' only='' kept='' clean=''
[[ -f $scenarios/$scenario.sh && -d $scenarios/$scenario ]] || usage "name one of: $(cd "$scenarios" && echo */ | tr -d /)"
shift
while [ $# -gt 0 ]; do
  case $1 in
    --until) last=${2:?name a step} && shift ;;
    --only) only=${2:?name steps} && only=${only//,/ } && shift ;;
    --from) first=${2:?name a step} && shift ;;
    --keep) kept=$(realpath -m "${2:?name a directory}") && shift ;;
    --clean) clean=yes ;;
    *) usage "unknown option $1" ;;
  esac
  shift
done
[ -n "$kept" ] || [ -z "$first$clean" ] || usage "--from and --clean need --keep"
if [ -n "$first$clean" ]; then
  [ -f "$kept/environment" ] || usage "no scenario has run in $kept"
elif [ -e "$kept" ]; then
  usage "$kept exists"
fi
[ -z "$kept" ] || work_in "$kept"

# A scenario sets the list, and may replace the function, which runs after each step.
steps=()
after_step() { :; }
# shellcheck source=/dev/null
. "$scenarios/$scenario.sh"
for step in $first $last $only; do
  [[ " ${steps[*]} " == *" $step "* ]] || usage "$scenario has no step $step, but: ${steps[*]}"
done

finish() {
  local status=$?
  stop_command_server
  [ -z "$kept" ] || [ -n "$clean" ] || exit "$status"
  # shellcheck source=/dev/null
  . "$work/environment"
  touch "$work/pids/all.stop"
  (exit "$status") || cleanup
  cleanup
}

# run_step NAME: runs in a subshell, and starts in an empty directory. Only what it has remembered is left for later steps.
run_step() (
  set -eE
  trap 'printf "   FAILED: exit %s at %s:%s: %s\n" $? "${BASH_SOURCE[0]#"$root"/}" "$LINENO" "$BASH_COMMAND" >&3' ERR
  # shellcheck source=/dev/null
  . "$work/environment"
  find . -mindepth 1 -delete
  # shellcheck source=/dev/null
  . "$scenarios/$scenario/$1.sh"
  after_step "$1"
)

show_logs() {
  local log
  while read -r log; do
    { grep -aE 'WARN|ERROR|ended with' "$log" | grep -vE 'WARN +(a\.|akka\.|Cluster Node|\[outbound)' || true; } | tail -n 2 | cut -c1-300 | sed "s|^|   ${log#"$work"/}: |"
  done < <(find "$work" \( -name node.log -o -path "$work/logs/*.log" \) -mmin "-$((limit / 60 + 3))")
  find "$work" -name supervisor.log -exec tail -n 12 {} + | sed 's/^/   supervisor: /'
}

mkdir -p "$work"/{step,logs,pids}
touch "$work/environment"
trap finish EXIT
cd "$work/step"
[ -z "$clean" ] || exit 0
"$countersign" --version >/dev/null

passed=0
for step in "${steps[@]}"; do
  [ -z "$first" ] || [ "$step" = "$first" ] || continue
  first='' began=$SECONDS
  [[ -z $only || " $only " == *" $step "* ]] || continue
  echo "-- $scenario/$step"
  # In a condition, the step would ignore the failures of its commands.
  set +e
  run_step "$step" </dev/null
  status=$?
  set -e
  if [ "$status" -ne 0 ]; then
    show_logs
    echo "-- $scenario/$step: FAILED, $((SECONDS - began)) s"
    exit 1
  fi
  echo "-- $scenario/$step: passed, $((SECONDS - began)) s"
  passed=$((passed + 1))
  [ "$step" != "$last" ] || break
done
echo "-- $scenario: $passed of ${#steps[@]} steps ran and passed, $SECONDS s"
