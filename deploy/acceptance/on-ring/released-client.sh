#!/usr/bin/env bash
# The command line of the release works against a ring of this build, and this build prints every JSON field that the release prints.
set -euo pipefail
old="${RELEASED:?name a built checkout of the release}/deploy/bin/countersign"

fail() {
  echo "   FAILED: $*" >&2
  exit 1
}

verifies() { openssl dgst -sha256 -verify main.pem -signature "$1.sig" "$1" >/dev/null || fail "the signature of $1"; }

# same_fields ARGUMENT...: every field of the release's answer is in this build's, with the same type.
same_fields() {
  # shellcheck disable=SC2016 # A jq program.
  local fields='paths as $p | "\($p | map(if type == "number" then "[]" else . end) | join(".")) \(getpath($p) | type)"'
  "$old" "$@" --format json | jq -r "$fields" | sort -u >old.fields
  "$CS" "$@" --format json | jq -r "$fields" | sort -u >new.fields
  [ -s old.fields ] || fail "$*: the release prints no fields"
  [ -z "$(comm -23 old.fields new.fields)" ] || fail "$*: fields are gone: $(comm -23 old.fields new.fields)"
}

"$old" key public main >main.pem
for mode in parallel serial; do
  echo "signed by the released client, $mode" >"$mode"
  "$old" sign "$mode" --mode "$mode" --evidence --wait 120 >/dev/null 2>said || fail "$(cat said)"
  verifies "$mode"
done
head -c 2000000 /dev/zero >large
"$old" sign large --combine later --output large.bundle --wait 120 >/dev/null 2>said || fail "$(cat said)"
"$old" combine large.bundle large >/dev/null 2>said || fail "$(cat said)"
verifies large

same_fields sign parallel --wait 120 --force 2>said || fail "$(cat said)"
same_fields verify serial serial.sig --evidence serial.evidence
same_fields verify serial serial.sig --public-key main.pem
same_fields key public main
same_fields admin record
same_fields audit verify "$COUNTERSIGN_HOME/rings/local/nodes/amber"
same_fields status
same_fields doctor
