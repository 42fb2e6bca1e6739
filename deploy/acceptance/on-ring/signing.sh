#!/usr/bin/env bash
# Outputs, pipes, file names, sign --digest and download, on a running ring. Needs $CS and $COUNTERSIGN_HOME; starts in an empty folder.
set -euo pipefail
exec 3>&2
fail() {
  printf 'FAILED: %s\n' "$*" >&3
  [ ! -s said ] || cat said >&3
  exit 1
}
# expect STATUS ARGUMENTS...: runs the launcher and keeps its standard error in the file "said".
expect() {
  local wanted=$1 got=0
  shift
  timeout 150 "$CS" "$@" 2>said || got=$?
  [ "$got" -eq "$wanted" ] || fail "exit $got, want $wanted: $*"
}
says() { grep -qF -- "$1" said || fail "the message lacks '$1'"; }
# verifies SIGNATURE [OPENSSL OPTIONS]: it is a signature of the file "document".
verifies() {
  openssl dgst -sha256 "${@:2}" -verify main.pem -signature "$1" document >/dev/null || fail "$1 does not verify"
}

echo 'the only copy' >document
expect 0 key public main -o main.pem >/dev/null

echo "an output that is an input, or has no folder, is refused before anybody is asked"
ln document hard-link
expect 1 sign document -o hard-link --force
says 'is the same file as the input'
expect 1 sign document -o missing/document.sig
says 'missing does not exist'
! grep -q 'is accepted' said || fail "approvers were asked"
[ "$(cat document)" = 'the only copy' ] || fail "the document was changed"

echo "pipes in and out, and other spellings of the options"
expect 0 sign <(cat document) --hash SHA-256 --scheme PSS --mode Parallel --wait 2m | cat >piped.sig
verifies piped.sig -sigopt rsa_padding_mode:pss

echo "a UTF-8 name under the C locale; a name that is not UTF-8"
name=$(printf 'Gr\303\266\303\237e')
cp document "$name"
LC_ALL=C expect 0 sign "$name" --wait 2m >/dev/null
verifies "$name.sig"
LC_ALL=C expect 1 sign document -o "$(printf 'Gr\366\337e.sig')"
says 'is not valid UTF-8'

echo "a digest is signed, and another machine downloads the signature by a prefix of the id"
expect 0 sign --digest "$(sha256sum document | cut -d' ' -f1)" --name image --wait 2m --format JSON >result.json
verifies image.sig
id=$(sed -n 's/^  "id" *: *"\([0-9a-f]*\)".*/\1/p' result.json)
mkdir -p runner/rings/local
cp -a "$COUNTERSIGN_HOME/rings/local/client" runner/rings/local/
expect 0 download "${id:0:12}" --home runner --document document --evidence >/dev/null
verifies document.sig
expect 0 combine document.evidence - -o /dev/stdout <document >combined.sig
verifies combined.sig
expect 0 download "$id" -o >(cat >substituted.sig) >/dev/null
wait $!
verifies substituted.sig
expect 6 download "$id" --document main.pem
[ ! -e main.pem.sig ] || fail "the signature of another document was written"
cp "$COUNTERSIGN_HOME/rings/local/nodes/coordinator/journal/events.journal" journal-copy
expect 0 audit evidence "${id:0:12}" journal-copy -o - >archived.evidence
cmp -s archived.evidence document.evidence || fail "the journal's copy gives other evidence"

echo "a closed pipe ends a command quietly"
expect 0 status | true
! grep -q 'could not be written' said || fail "status complains about a closed pipe"
