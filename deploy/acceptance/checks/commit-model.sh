#!/usr/bin/env bash
# spin searches docs/models/commit.pml for the loss of a key, and must agree with docs/administer/devices.md. It needs no ring and no build.
# shellcheck source=../lib.sh
. "$(dirname "$0")/../lib.sh"
cd "$work"

# finds LOSSES T N ROLLBACK AT_ONCE
finds() {
  spin "-DT=$2" "-DN=$3" "-DROLLBACK=$4" "-DAT_ONCE=$5" -a "$root/deploy/docs/models/commit.pml"
  cc -w -DSAFETY -o pan pan.c
  ./pan -E >said
  ! grep -q 'too small' said || fail "the search was cut short: $(cat said)"
  grep -q "errors: $1\$" said || fail "$2-of-$3, rollbacks: $4, destroying at once: $5, want losses: $1: $(cat said)"
  say "$2-of-$3, rollbacks: $4, destroying at once: $5, losses found: $1"
}
finds 1 2 4 0 1
for size in '2 3' '2 4' '3 5'; do
  read -r t n <<<"$size"
  finds 1 "$t" "$n" 1 1
  finds 0 "$t" "$n" 0 0
  finds 0 "$t" "$n" 1 0
done
