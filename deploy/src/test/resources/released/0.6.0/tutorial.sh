#!/usr/bin/env bash
# The commands of release 0.6.0's tutorial, each with its exit code. Later builds must run them unchanged.
# Run it in an empty directory, with countersign and openssl on the PATH.
set -euo pipefail

# exits STATUS COMMAND...
exits() {
  local got=0
  echo "\$ ${*:2}" >&2
  "${@:2}" || got=$?
  [ "$got" -ne "$1" ] || return 0
  echo "exit $got, want $1: ${*:2}" >&2
  exit 1
}

export COUNTERSIGN_HOME=$PWD/home COUNTERSIGN_PIN_FILE=$PWD/pin
(umask 077; echo "only for this tutorial" >pin)
for name in ada bo cy; do exits 0 countersign card new $name --card $name.card --output $name.enrol; done

exits 0 countersign up --one-process --record-version 6 --devices 3 --threshold 2 --bits 2048 --people ada.enrol,bo.enrol,cy.enrol
export COUNTERSIGN_CONNECTION=home/rings/local/local.connection

echo "Release 1.0" >release.txt
id=$(exits 4 countersign sign release.txt --wait 0)
exits 0 countersign inbox --card ada.card
exits 0 countersign approve "$id" --card ada.card --yes
exits 0 countersign approve "$id" --card bo.card --yes
exits 0 countersign request download "$id" --document release.txt --wait 60s --evidence
exits 0 countersign key public main -o main.pem
exits 0 openssl dgst -sha256 -verify main.pem -signature release.txt.sig release.txt
exits 0 countersign verify release.txt release.txt.sig --evidence release.txt.evidence

echo "Release 1.1" >patch.txt
id=$(exits 4 countersign sign patch.txt --wait 0)
exits 0 countersign node kill amber
exits 0 countersign node kill basalt
for name in bo cy; do exits 0 countersign approve "$id" --card $name.card --yes; done
exits 5 countersign sign patch.txt --wait 10s
exits 0 countersign status
exits 0 countersign node start amber
exits 0 countersign sign patch.txt

exits 0 countersign audit verify home/rings/local/nodes/amber --witness home/rings/local/nodes/coordinator
exits 0 countersign node start basalt
exits 0 countersign down
