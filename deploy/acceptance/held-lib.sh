# shellcheck shell=bash disable=SC2154
# Sourced after lib.sh by the checks in which people use held keys. Their files are in the current directory.

# shellcheck source=deploy/acceptance/person-lib.sh
. "$root/deploy/acceptance/person-lib.sh"

# approved PERSON COMMAND...: it waits for people, that person and bo approve, and it finishes.
approved() {
  local id first=$1
  shift
  id=$(ask "$@")
  for person in "$first" bo; do says 0 '' at "$person" approve "$id" --yes; done
  says 0 '' "$countersign" "$@" --wait 120
}
listens() { (exec 4<>"/dev/tcp/127.0.0.1/$(sed -n 's/^held-keys.*port = \([0-9]*\).*/\1/p' "$nodes/$1/node.conf")"); }
start() {
  says 0 '' "$countersign" node start "$1"
  until_true 120 listens "$1"
}
