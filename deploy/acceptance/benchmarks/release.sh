#!/usr/bin/env bash
# A benchmark, outside CI: this build against release 0.3.0, and its ACME server against pebble. Stop your own ring first.
#   RELEASES=FOLDER benchmarks/release.sh [ROW,...] [OPTION...]
# The rows are batchrate, rsarate, edrate, idle, sign, status and acme (default: all). The options go to 'lab bench'.
# CERTIFICATES is as for benchmarks/acme.sh (default 1,200). Progress goes to standard error. A missed goal is no failure.
#
# Only one ring runs at a time. Each round starts both builds' rings in turn, in alternating order, and after --settle seconds measures:
#   sign, status   the whole process, --repeats times
#   idle           the CPU time of the ring without requests, in all and for each role, --repeats times for --seconds
#   rsarate        single requests that machines approve, after a warm-up; this build's client sends them to both rings
#   batchrate      one 'sign' of --files files by each build's own command, and arithmetic's share
#   edrate         as rsarate, with an Ed25519 key that the first round adds
# A comparison is the ratio of two medians. Arithmetic's share is the CPU time of a signature's t exponentiations, divided by that of all
# nodes and the client. It is also given by exponentiations sampled during the run: if the two differ much, the machine's speed changed
# or cores were idle.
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
