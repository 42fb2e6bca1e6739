#!/usr/bin/env bash
# Issue 6, targets of the arithmetic: a row for each at 2048, 3072 and 4096 bits, with PASS or FALLS SHORT.
# FULL=1 takes more rounds and wants every row to pass, which needs a quiet machine.
# JMH=1 has JMH measure the same steps, with any options of its own; it needs 'mvn -Pjmh -DskipTests package' once.
. "$(dirname "$0")/lib.sh"
if [ "${JMH:-}" = 1 ]; then
  [ -f "$root/deploy/target/jmh.classpath" ] || fail "run 'mvn -Pjmh -DskipTests package' first: there is no JMH"
  java -cp "$(cat "$root/deploy/target/jmh.classpath"):$(test_classpath)" org.openjdk.jmh.Main ShareStepsBenchmark "$@"
  exit 0
fi
rounds=20
[ "${FULL:-}" = 1 ] && rounds=200
"$countersign" lab bench primitives --rounds "$rounds" >"$work/rows" || fail "exit $?"
sed 's/^/   | /' "$work/rows"
for bits in 2048 3072 4096; do
  for what in 'partial signature' proof 'verification of a proof'; do
    grep -Eq "^$what, RSA-$bits / bare exponentiation .* target 1\.[0-9]+ +(PASS|FALLS SHORT) " "$work/rows" || fail "no row '$what' at $bits bits"
  done
done
grep -Eq '^partial signature after a refresh.* target 1\.15 +(PASS|FALLS SHORT) ' "$work/rows" || fail "no row for a refreshed key"
"$countersign" lab bench primitives --rounds 1 --bits 2048 --format json >"$work/json" || fail "exit $?"
[ "$(grep -c '"verdict"' "$work/json")" -eq 3 ] || fail "three rows as JSON expected: $(cat "$work/json")"
short=$(grep -c 'FALLS SHORT' "$work/rows" || true)
[ "${FULL:-}" != 1 ] || [ "$short" -eq 0 ] || fail "$short rows fall short"
say "10 rows, $short fall short"
