# shellcheck shell=bash disable=SC2034 # The variables are for the scripts.
# The library of the scripts freeze-VERSION.sh, which set $version first. Their ring is named team, and has the approvers' node quay.
archive=$(realpath -m "${1:?name the archive to write}")
# shellcheck source=deploy/acceptance/scenarios/library.sh
. "$(dirname "$0")/../scenarios/library.sh"
release=$(realpath "${RELEASES:?name the folder with the checkouts of the releases}/${version:?}")
countersign=$release/deploy/bin/countersign
team=$COUNTERSIGN_HOME/rings/team
export COUNTERSIGN_RING=team no_proxy='*'
umask 077
mkdir -p "$work/files"
cd "$work/files"

# Runs the release's commands in one JVM from now on, as a scenario does.
share_one_process() {
  ln -s files "$work/step"
  cd "$work/step" || return
  LAUNCHER=$countersign
  start_command_server
  countersign=$CS
}
# exits STATUS ARGUMENT...: the release's command exits so. Its output is in $work/said.
exits() {
  local got=0
  "$countersign" "${@:2}" >"$work/said" 2>&1 || got=$?
  [ "$got" -eq "$1" ] || fail "exit $got, want $1: ${*:2}: $(cat "$work/said")"
}
cs() { exits 0 "$@"; }
# as PERSON STATUS ARGUMENT...: the same with that person's card, on a machine of their own.
as() {
  COUNTERSIGN_HOME=$work/$1 COUNTERSIGN_CARD=$1.card COUNTERSIGN_PIN_FILE=$1.pin COUNTERSIGN_CONNECTION=team.connection exits "${@:2}"
}
# ask NAME ARGUMENT...: the command waits for people. The request's id goes into NAME.id.
ask() {
  exits 4 "${@:2}" --wait 1
  grep -oE '\b[0-9a-f]{64}\b' "$work/said" | tail -1 >"$1.id"
}
# approve NAME PERSON...
approve() {
  local person
  for person in "${@:2}"; do as "$person" 0 approve "$(cat "$1.id")" --yes; done
}
# with_approvals COMMAND...: repeats the command while it waits, and Bo and Cy approve what it asks. COPY names their copy of its files.
with_approvals() {
  local got person id
  for _ in $(seq 12); do
    "$@" --wait 3 >"$work/asked" 2>&1 && return 0 || got=$?
    [[ $got == [45] ]] || break
    for person in bo cy; do
      as $person 0 inbox
      for id in $(sed -n 's/^\([0-9a-f]\{64\}\)  open .*/\1/p' "$work/said" | tac); do
        # The approval of another batch of its release may have ended it.
        (as $person 0 approve "$id" ${COPY:+--document "$COPY"} --yes) || true
      done
    done
  done
  fail "exit $got: $*: $(cat "$work/asked")"
}
documents() {
  local name
  for name; do echo "the document $name" >"$name"; done
}
new_pin() { echo "the PIN of $1" >"$1.pin"; }
# certificate NAME SUBJECT OPTION...
certificate() {
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 3650 -subj "$2" -keyout "$1.key" -out "$1.pem" "${@:3}" 2>/dev/null
}

# Quay serves a console once it has invited somebody.
start_console() {
  cp -r "$release/authorizing-agent/src/main/resources/io/countersign/agent/console/core" "$work/console"
  echo '{"type": "module"}' >"$work/console/package.json"
  "$countersign" console --node quay >"$work/console.log" 2>&1 &
  console_process=$!
  until_true 60 grep -q 'http://' "$work/console.log"
  console=$(grep -om1 'http://[^/ ]*' "$work/console.log")
}
stop_console() {
  kill "$console_process"
  wait "$console_process" || true
}
# browse NAME STEP...: does with the release's own scripts what that person does in the console.
browse() { node "$root/deploy/acceptance/release/freeze-console.mjs" "$work/console" "$console" "$@"; }

pack() {
  # Process ids and console output are no stored format, and they name folders of the machine that ran this.
  find "$COUNTERSIGN_HOME" -path '*/run/*' -delete
  ! grep -rlF -e "$work" -e "$release" "$COUNTERSIGN_HOME" . || fail "these files name a folder of this machine"
  date +%s >frozen-at
  tar -cf - -C "$work" --owner=0 --group=0 --numeric-owner --sort=name --hard-dereference home files | gzip -9n >"$archive"
}

# freeze FUNCTION...: runs them in order, and writes the archive.
freeze() {
  local step
  for step in "$@" pack; do
    $step </dev/null
    say "$step is done"
  done
  say "wrote $archive"
}
