#!/usr/bin/env bash
# The commands of release 0.7.0's tutorial, each with its exit code. Later builds must run them unchanged.
# Run it in an empty directory, with countersign, gpg and gpgv on the PATH.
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
# approve PERSON DOCUMENT
approve() { exits 0 countersign approve "$id" --document "$2" --yes --card "home/people/local/$1.card" --pin-file "home/people/local/$1.pin"; }

export COUNTERSIGN_HOME=$PWD/home GNUPGHOME=$PWD/gnupg
mkdir -m 700 gnupg
exits 0 countersign up --one-process --formats openpgp --publisher 'Example Releases'

mkdir dist && echo "Release 1.0" >dist/release.txt
id=$(exits 4 countersign sign --list signing.conf --wait 0)
for name in ada alan; do approve $name dist; done
exits 0 countersign sign --list signing.conf
exits 0 gpg --dearmor <keys/packages.asc >packages.gpg
exits 0 gpgv --keyring ./packages.gpg signed/release.txt.asc dist/release.txt
exits 0 countersign verify --list signing.conf --ring ring.connection --require compared=2

echo "Release 1.1" >patch.txt
id=$(exits 4 countersign sign patch.txt --as openpgp --wait 0)
exits 0 countersign node kill amber
exits 0 countersign node kill basalt
for name in alan anna; do approve $name patch.txt; done
exits 5 countersign sign patch.txt --as openpgp --wait 10s
exits 0 countersign status
exits 0 countersign node start amber
exits 0 countersign sign patch.txt --as openpgp

exits 0 countersign audit verify home/rings/local/nodes/amber --witness home/rings/local/nodes/coordinator
exits 0 countersign node start basalt
exits 0 countersign down
