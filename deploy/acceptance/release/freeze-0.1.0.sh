#!/usr/bin/env bash
# Freezes one sample of everything that release 0.1.0 stores: RELEASES=FOLDER freeze-0.1.0.sh ARCHIVE.tar.gz
# FOLDER/0.1.0 is a built checkout of the release. The scenario stored and Version010SamplesTest open the archive.
# The keys in it protect nothing. The scripts freeze-VERSION.sh do the same for the formats that later releases added.
archive=$(realpath -m "${1:?name the archive to write}")
# shellcheck source=deploy/acceptance/lib.sh
. "$(dirname "$0")/../lib.sh"
# shellcheck source=deploy/acceptance/postgres.sh
. "$(dirname "$0")/../postgres.sh"
countersign="$(realpath "${RELEASES:?name the folder with the checkouts of the releases}")/0.1.0/deploy/bin/countersign"
mkdir "$work/files"
cd "$work/files"

# request NAME OPTION...: asks for a signature of a new document of that name. The request's id goes into NAME.id.
request() {
  echo "$1" >"$1"
  "$countersign" sign "$@" 2>"$work/said" || true
  sed -n 's/^request \([0-9a-f]*\) is accepted$/\1/p' "$work/said" >"$1.id"
  [ -s "$1.id" ] || fail "$(cat "$work/said")"
}

signed() {
  request "$@" --evidence --wait 120
  [ -s "$1.evidence" ] || fail "$(cat "$work/said")"
}

unfinished() {
  request "$1" --valid 168 --wait 3
  [ ! -e "$1.sig" ] || fail "$1 was signed"
}

# ask_people on|off: makes the agents of every device decide themselves (on), or restores the machines (off).
ask_people() {
  local conf
  for conf in "$COUNTERSIGN_HOME/rings/$COUNTERSIGN_RING"/nodes/agents-*/node.conf; do
    if [ "$1" = on ]; then
      sed -i.machines -E 's/\{ agent = ("[a-z]+"), card = .*\}/{ agent = \1, policy = ask }/' "$conf"
    else
      mv "$conf.machines" "$conf"
    fi
  done
}

# Leaves one cancelled and one waiting request in the stopped ring.
leave_requests() {
  expect 0 "$countersign" down
  ask_people on
  expect 0 "$countersign" up --wait 300
  unfinished "$COUNTERSIGN_RING-cancelled"
  expect 0 "$countersign" cancel "$(cat "$COUNTERSIGN_RING-cancelled.id")"
  unfinished "$COUNTERSIGN_RING-waiting"
  expect 0 "$countersign" down
  ask_people off
}

# A guarded ring with the embedded journal, later records, a further key and an access token.
export COUNTERSIGN_RING=embedded
expect 0 "$countersign" ring create --bits 2048 --devices 3 --threshold 2 --heartbeat-sources 1 --satellites 1
sed -i 's/journal = journal/journal = journal, tokens = on/' "$COUNTERSIGN_HOME/rings/embedded/nodes/coordinator/node.conf"
expect 0 "$countersign" up --wait 300
"$countersign" key public main >embedded-main.pem
signed parallel --mode parallel
expect 0 "$countersign" admin renew basalt --wait 120
expect 0 "$countersign" admin revoke anna --wait 120
signed serial --mode serial --scheme pss
cat >keys.conf <<'END'
version = 1, ring = embedded, lead = basalt
keys = [ { name = further, purpose = document, bits = 2048, threshold = 2, quorum = 2, devices = [ basalt, cobalt ] } ]
END
expect 0 "$countersign" admin add-key keys.conf
"$countersign" key public further >embedded-further.pem
signed further --key further
echo later >later
expect 0 "$countersign" sign later --combine later --output later.bundle --wait 120
expect 0 "$countersign" token create monitor --output monitor.token
leave_requests

# A ring on PostgreSQL with separate message servers and an imported key.
export COUNTERSIGN_RING=database
openssl genrsa -out "$work/imported.key" 2048
expect 0 "$countersign" up --wait 300 --bits 2048 --devices 2 --threshold 2 --heartbeat-sources 0 --split on --import-key "$work/imported.key" \
  --database-url "$db_url" --database-password-file "$db_password"
"$countersign" key public main >database-main.pem
signed imported
leave_requests
PGPASSWORD=$(cat "$db_password") "$bins/pg_dump" -h 127.0.0.1 -p "$pg_port" -U countersign --no-owner --inserts countersign |
  grep -v '^\\\(un\)\?restrict ' >database.sql

# Process ids and console output are no stored format, and they name folders of the machine that ran this.
find "$COUNTERSIGN_HOME" -path '*/run/*' -delete
date +%s >frozen-at
tar -czf "$archive" -C "$work" --owner=0 --group=0 --numeric-owner --sort=name home files
say "wrote $archive"
