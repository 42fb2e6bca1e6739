#!/usr/bin/env bash
# Two releases of 1,000 files are signed in slices under a locked Ed25519 key, with three coordinators.
# Halfway through the first, the serving coordinator is killed, and halfway through the second, a device. FILES replaces the count.
# shellcheck source=deploy/acceptance/scenarios/library.sh
. "$(dirname "$0")/../scenarios/library.sh"
undo() { stop_command_server; }
files=${FILES:-1000} approvers='ada alan' people=$work/people
slices=$(((files + 63) / 64))
mkdir "$work"/{step,people,gnupg}
cd "$work/step"
export GNUPGHOME=$work/gnupg

make_ring() {
  must "$countersign" up --formats openpgp --coordinators 3 --wait 600
  cp "$COUNTERSIGN_HOME"/people/local/*.{card,pin} "$people"
  share_connection
  eventually can_fail_over coordinator-{1,2,3}
  says 0 'key packages, unlock request; locked' cs status --all
  gpg --dearmor <keys/packages.asc >keys.gpg
}

# approved_release NAME: makes the files and NAME.conf, asks, and has two people compare and approve.
approved_release() {
  local id name
  mkdir "$1"
  head -c $((files * 2000)) /dev/urandom | split -b 2000 -d -a 4 - "$1/$1-"
  printf 'from = %s\nto = signed-%s\nevidence = evidence-%s\nsign = [{ files = "*", as = openpgp, key = packages }]\n' "$1" "$1" "$1" >"$1.conf"
  says '[45]' '' cs sign --list "$1.conf" --wait 0
  id=$(grep -oE '\b[0-9a-f]{64}\b' said | tail -n 1)
  for name in $approvers; do
    must cs approve "$id" --document "$1" --yes --card "$(card_of "$name")" --pin-file "$people/$name.pin" --connection "$people/ring.connection"
  done
}

find_serving() {
  eventually can_fail_over coordinator-{1,2,3}
  serving=coordinator-$(grep -n 'the active one' roles | cut -d: -f1)
}

# logged NODE KIND: how many entries of that kind the node has logged.
logged() { entries "$1" | grep -c "\"kind\":\"$2\"" || true; }

# collect_and_kill NAME NODE: collects the release, and kills the node once the serving coordinator has released half of the slices.
collect_and_kill() {
  local client before released end=$((SECONDS + limit))
  before=$(logged "$serving" signature-released)
  "$countersign" sign --list "$1.conf" --wait 10m >"$1.said" 2>&1 3>&- &
  client=$!
  until [ $(($(logged "$serving" signature-released) - before)) -ge $((slices / 2)) ]; do
    [ $SECONDS -lt $end ] || fail "the release is not being signed: $(excerpt "$1.said")"
  done
  # Frozen first, because the command that kills it takes as long as several slices.
  kill -STOP "$(pid_of "$2")"
  released=$(($(logged "$serving" signature-released) - before))
  [ $released -lt "$slices" ] || fail "the release was signed before $2 could be killed"
  kill_nodes "$2"
  say "$2 was killed after $released of $slices slices"
  wait $client || fail "exit $? of 'sign --list $1.conf': $(tail -n 5 "$1.said")"
}

# accepted NAME: gpgv and 'verify --list' accept the release.
accepted() {
  local file
  for file in "$1"/*; do must gpgv --keyring ./keys.gpg "signed-$file.asc" "$file"; done
  says 0 'is whole' "$countersign" verify --list "$1.conf" --ring "$people/ring.connection" --require compared=2
}

# The devices' logs alone name each file, with far fewer votes than files.
audited() {
  local device logs=()
  for device in amber basalt cobalt; do logs+=(--log "$nodes/$device"); done
  says '@(0|12)' '' "$countersign" audit signatures --key packages --csv "${logs[@]}"
  grep -oE '(first|second)-[0-9]{4}' said | sort -u >named
  find first second -type f -printf '%f\n' | sort | cmp - named || fail "the devices' logs name $(wc -l <named) files"
  [ "$(logged basalt vote)" -lt $((files / 4)) ] || fail "basalt voted $(logged basalt vote) times, so the files were signed singly"
}

make_ring
approved_release first
find_serving
collect_and_kill first "$serving"
accepted first
start_nodes "$serving"

approved_release second
find_serving
collect_and_kill second amber
accepted second
audited
say "two releases of $files files were signed across the loss of a coordinator and of a device, $SECONDS s"
