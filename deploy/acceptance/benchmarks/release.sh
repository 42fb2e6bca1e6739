#!/usr/bin/env bash
# A benchmark, outside CI: this build against release 0.3.0, and its ACME server against pebble. Stop your own ring first.
#   RELEASES=FOLDER benchmarks/release.sh [ROW,...] [OPTION...]
# The rows are batchrate, rsarate, edrate, idle, sign, status and acme (default: all). The options go to 'lab bench'.
# CERTIFICATES is as for benchmarks/acme.sh (default 1,200). Progress goes to standard error. A missed goal is no failure.
# shellcheck source=deploy/acceptance/lib.sh
. "$(dirname "$0")/../lib.sh"
all=batchrate,rsarate,edrate,idle,sign,status,acme
rows=$all
if [[ ${1:--} != -* ]]; then
  rows=$1
  shift
fi
parts='' acme='' status=0
for row in ${rows//,/ }; do
  [[ ,$all, == *,"$row",* ]] || fail "there is no row '$row': choose from $all"
  if [ "$row" = acme ]; then acme=yes; else parts+=,$row; fi
done
[ -z "$acme" ] || command -v pebble >/dev/null || fail "pebble is missing: install it, or leave out the row acme"

if [ -n "$parts" ]; then
  [ -n "${RELEASES:-}" ] || fail "set RELEASES to the folder that has the built checkout 0.3.0"
  "$countersign" lab bench --against "$RELEASES/0.3.0" --only "${parts#,}" "$@" || status=$?
  [ "$status" != 1 ] || exit 1 # A wrong option, for example.
fi
if [ -n "$acme" ]; then
  CERTIFICATES=${CERTIFICATES:-1200} bash "$root/deploy/acceptance/benchmarks/acme.sh" | tee "$work/acme" >&2
  tail -n 1 "$work/acme"
fi
exit "$status"
