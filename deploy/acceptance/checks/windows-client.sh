#!/usr/bin/env bash
# The client archive, on a JDK for Windows under Wine, asks for a signing list, approves it, collects it and verifies it.
# Wine is not Windows: it derives access control lists from modes, and has a cmd.exe of its own. Needs root.
[ "${1:-}" = --inside ] || exec unshare --net bash "$0" --inside
# shellcheck source=deploy/acceptance/scenarios/library.sh
. "$(dirname "$0")/../scenarios/library.sh"
# shellcheck source=deploy/acceptance/library/wine.sh
. "$root/deploy/acceptance/library/wine.sh"
ip link set lo up

# The ring runs on Linux. Windows gets its public files, its requester and two cards.
make_ring() {
  mkdir -p "$profile/my project/dist/tools" "$profile/.countersign/rings/local"
  cd "$profile/my project"
  must "$countersign" up --one-process --formats openpgp --publisher 'Example Releases' --wait 600
  must test_program agent.internal.CheapCards "$COUNTERSIGN_HOME"/people/local/{ada,alan}
  cp -r "$COUNTERSIGN_HOME/rings/local/client" "$profile/.countersign/rings/local"
  cp "$COUNTERSIGN_HOME"/people/local/{ada,alan}.{card,pin} "$profile"
  gpg --homedir "$work" --dearmor <keys/packages.asc >"$work/packages.gpg"
}

signs_a_list() {
  local id name
  printf 'Release 1.0\r\n' >dist/release.txt
  echo 'A tool' >'dist/tools/für alle.txt'
  says '[45]' 'people 0 of 2' windows sign --list signing.conf --wait 0
  id=$(grep -aoE '\b[0-9a-f]{64}\b' said | tail -n 1)
  for name in ada alan; do
    says 0 "$name approved $id" windows approve "$id" --document dist --yes --card "..\\$name.card" --pin-file "..\\$name.pin"
  done
  says 0 'is signed' windows sign --list signing.conf --wait "$limit"
  for name in release.txt 'tools/für alle.txt'; do must gpgv --homedir "$work" --keyring "$work/packages.gpg" "signed/$name.asc" "dist/$name"; done
}

verifies_the_list() {
  local verify=(verify --list signing.conf --ring ring.connection --require compared=2)
  says 0 'every signature is good' windows "${verify[@]}"
  says 0 'every signature is good' "$countersign" "${verify[@]}"
  echo changed >>dist/release.txt
  says '[1-9]*' 'release.txt' windows "${verify[@]}"
  lacks said 'every signature is good\|internal error'
}

# java.exe expands a pattern, and passes on one without a match.
takes_names_as_windows_writes_them() {
  says '[45]' 'people 0 of 2' windows sign 'dist\*.txt' --as openpgp -o "out\\" --wait 0
  must test -d out
  says 1 'is a directory: name a file' windows member connection --output "new\\"
  absent new
  says 1 'dist.\*.msi matches no file' windows sign 'dist\*.msi' --as openpgp
  says 1 '\*.crd matches no file' windows inbox --pin-file '*.crd'
}

# The account is named root, as the superuser of Linux is.
gives_advice_that_works() {
  says 1 'node new NAME --role requester' windows status --ring other
  must windows node new laptop --role requester
  lacks said sudo
}

libraries() { find "$profile" -name 'conscrypt*.dll' "$@"; }
# Windows lets no process delete a library that it has loaded, so a later one does.
leaves_one_library() {
  must test "$(libraries | wc -l)" -gt 0
  libraries -exec touch --date=2020-01-01 {} +
  must windows card new win --card '..\win.card' --pin-file '..\ada.pin'
  none "libraries of earlier commands are left" libraries -not -newermt 2021-01-01
}

cd "$work"
for part in start_wine make_ring signs_a_list verifies_the_list takes_names_as_windows_writes_them gives_advice_that_works leaves_one_library; do
  $part
  say "ok: $part, at $SECONDS s"
done
