#!/usr/bin/env bash
# The rings that release 0.1.0 stored (freeze-samples.sh) start under this build: shares, cards, logs, journal, PostgreSQL tables, tokens.
# They return what they had signed, finish the request that was waiting, and sign again. The clock is set to three days after the freeze.
# shellcheck source=deploy/acceptance/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=deploy/acceptance/postgres.sh
. "$(dirname "$0")/postgres.sh"

tar -xzf "$root/deploy/src/test/resources/released/0.1.0/samples.tar.gz" -C "$work" --no-same-owner
cd "$work/files"
faketime=(/usr/lib/*/faketime/libfaketimeMT.so.1)
[ -e "${faketime[0]}" ] || fail "libfaketime is missing: apt-get install libfaketime"
offset=$(printf '%+d' $(($(cat frozen-at) + 3 * 86400 - $(date +%s))))
"$countersign" --version >/dev/null
later() { LD_PRELOAD=${faketime[0]} FAKETIME=$offset FAKETIME_DONT_FAKE_MONOTONIC=1 FAKETIME_FORCE_MONOTONIC_FIX=0 "$@"; }
cs() { later "$countersign" "$@"; }
quietly() { "$@" >"$work/said" 2>&1 || fail "$*: $(cat "$work/said")"; }
verifies() { quietly openssl dgst -sha256 -verify "$COUNTERSIGN_RING-${2:-main}.pem" -signature "$1.sig" "$1"; }

# returns DOCUMENT: the ring still has the signature and the evidence that it gave out.
returns() {
  quietly cs download "$(cat "$1.id")" --output "$1.again" --evidence
  cmp "$1.sig" "$1.again" || fail "$1: the ring returns another signature"
}

# goes_on: the waiting request is signed, the cancelled one stays cancelled, and a new document is signed.
goes_on() {
  quietly cs download "$(cat "$COUNTERSIGN_RING-waiting.id")" --output "$COUNTERSIGN_RING-waiting.sig" --wait 120
  verifies "$COUNTERSIGN_RING-waiting"
  ! cs download "$(cat "$COUNTERSIGN_RING-cancelled.id")" --output cancelled.sig 2>"$work/said" || fail "a cancelled request was signed"
  grep -q cancelled "$work/said" || fail "the cancelled request: $(cat "$work/said")"
  echo "new for $COUNTERSIGN_RING" >"$COUNTERSIGN_RING-new"
  quietly cs sign "$COUNTERSIGN_RING-new" --wait 120
  verifies "$COUNTERSIGN_RING-new"
}

export COUNTERSIGN_RING=embedded
quietly cs up --wait 300
returns parallel
returns further
goes_on
quietly cs token list
grep -q monitor "$work/said" || fail "the access token is gone: $(cat "$work/said")"
quietly cs admin revoke carla --wait 120
echo "new for the further key" >further-new
quietly cs sign further-new --key further --wait 120
verifies further-new further
quietly cs doctor
quietly cs down
say "the ring with the embedded journal goes on where the release left it"

export COUNTERSIGN_RING=database
# A coordinator serves only if its clock agrees with the database's.
pg_stop
later pg_start
PGPASSWORD=$(cat "$db_password") quietly psql -q -v ON_ERROR_STOP=1 -h 127.0.0.1 -p "$pg_port" -U countersign -f database.sql countersign
coordinator="$COUNTERSIGN_HOME/rings/database/nodes/coordinator"
sed -i "s|jdbc:postgresql://[^\"]*|$db_url|" "$coordinator/node.conf"
cat "$db_password" >"$coordinator/keys/database.password"
quietly cs up --wait 300
returns imported
goes_on
quietly cs down
say "the ring on PostgreSQL goes on where the release left it"
[ -z "$(leftovers)" ] || fail "left behind: $(leftovers)"
