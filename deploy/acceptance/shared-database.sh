#!/usr/bin/env bash
# Three coordinators of the released build on PostgreSQL are upgraded one by one. Documents leave the database only after the last, and evidence stays the same.
# shellcheck source=deploy/acceptance/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=deploy/acceptance/postgres.sh
. "$(dirname "$0")/postgres.sh"
released="${RELEASED:?the root of a built checkout of the release}/deploy/bin/countersign"

expect 0 "$released" up --bits 2048 --devices 2 --threshold 2 --heartbeat-sources 0 --coordinators 3 \
  --database-url "$db_url" --database-password-file "$db_password" 2>"$work/up.log"

# signs NAME: the released client has a document signed.
signs() {
  echo "confidential $1" >"$work/$1"
  expect 0 "$released" sign "$work/$1" --wait 120 --evidence >/dev/null 2>"$work/sign.log"
}
declare -A pids
# upgrade NODE: runs it from this build, with start-up options in its URL.
upgrade() {
  expect 0 "$released" node kill "$1" >/dev/null 2>&1
  sed -i "s|$db_url|&?options=-c%20statement_timeout%3D60s|" "$nodes/$1/node.conf"
  "$countersign" node run --conf "$nodes/$1/node.conf" >"$work/$1.log" 2>&1 &
  pids[$1]=$!
  disown
}
registered() { [ "$(pg_sql "SELECT count(*) FROM countersign_reader")" = "$1" ]; }
documents() { [ "$(pg_sql "SELECT count(*) FROM event_journal WHERE position('confidential'::bytea IN event_payload) > 0")" = "$1" ]; }

signs first
id=$(pg_sql "SELECT substr(persistence_id, 9) FROM event_journal WHERE position('confidential first'::bytea IN event_payload) > 0")
serving=$(pg_sql "SELECT coordinator FROM countersign_lease")
upgraded=0
for node in coordinator-1 coordinator-2 coordinator-3; do
  [ "$node" != "$serving" ] || continue
  upgrade "$node"
  upgraded=$((upgraded + 1))
  until_true 120 registered "$upgraded"
done
signs second
documents 2 || fail "a document was removed while $serving runs the release"
say "a released and two new coordinators share the database, and all documents are kept"

upgrade "$serving"
signs third
until_true 120 documents 0
say "all three are upgraded, and no document is left"

# Whoever takes over has nothing in memory that it did not read from the database.
serving=$(pg_sql "SELECT coordinator FROM countersign_lease")
kill -9 "${pids[$serving]}"
mkdir "$work/runner"
cp "$work/first" "$work/runner/"
downloads() { "$countersign" download "${id:0:10}" --document "$work/runner/first" --evidence; }
until_true 120 downloads
cmp "$work/first.sig" "$work/runner/first.sig" || fail "the signature differs"
cmp "$work/first.evidence" "$work/runner/first.evidence" || fail "the evidence differs"
say "the signature and the evidence that the release stored are fetched unchanged, by a prefix of the id"
