#!/usr/bin/env bash
# One batch signs three files, each with its evidence. A grant signs until it is used up or ended.
set -euo pipefail

# exits CODE TEXT COMMAND...: the command ends with this code and says this.
exits() {
  local wanted=$1 text=$2 code=0
  shift 2
  "$@" >said 2>&1 || code=$?
  [ "$code" = "$wanted" ] && grep -qF -- "$text" said && return
  echo "$*: wanted exit $wanted and '$text', got exit $code: $(cat said)"
  exit 1
}
verified() { openssl dgst -sha256 -verify main.pem -signature "$1.sig" "$1" >/dev/null; }

"$CS" key public main >main.pem
for name in a.txt b.txt one.txt two.txt three.txt; do echo "the file $name" >"$name"; done
head -c 2000000 /dev/zero >c.bin

exits 0 '' "$CS" sign a.txt b.txt c.bin --evidence
for name in a.txt b.txt c.bin; do verified $name; done
exits 0 'batch' "$CS" verify c.bin c.bin.sig --evidence c.bin.evidence

grant=$("$CS" grant --count 2 --valid 1h)
exits 0 '' "$CS" sign one.txt --grant "$grant" --evidence
exits 0 'grant' "$CS" verify one.txt one.txt.sig --evidence one.txt.evidence
exits 0 '' "$CS" sign --grant two.txt
verified two.txt
exits 3 'used up, 2 of 2' "$CS" sign three.txt --grant "$grant"
# The same document needs no further slot.
exits 0 '' "$CS" sign one.txt --grant "$grant" --output again.sig
cmp one.txt.sig again.sig
exits 0 'used-up' "$CS" grant list
exits 0 'its requester ended it' "$CS" grant end "${grant:0:12}"
exits 0 'countersign grant end' "$CS" cancel "$("$CS" grant --count 1 --valid 1h)"
exits 3 'its requester ended it' "$CS" sign one.txt --grant "$grant" --output late.sig
[ ! -e three.txt.sig ] && [ ! -e late.sig ]
