#!/usr/bin/env bash
# Runs the commands of docs/start/tutorial.md, then those of setup/trial-ring.md and the guides that use its ring, and compares their output with the pages.
# `tutorial.sh tarball` follows the tutorial with the tarball's launcher, and CS may name any other. VERBOSE=1 shows all output, for updating a page.
# shellcheck source=deploy/acceptance/scenarios/library.sh
. "$(dirname "$0")/../scenarios/library.sh"
# shellcheck source=../library/page.sh
. "$(dirname "$0")/../library/page.sh"

# follow PAGE LAUNCHER: in a shell of its own, so that no page depends on another's variables. Servers that it leaves are ended.
follow() (
  trap 'jobs -pr | xargs -r kill' EXIT
  ln -sfn "$2" "$work/bin/countersign"
  PATH=$work/bin:$PATH
  unset COUNTERSIGN_HOME
  SECONDS=0
  follow_page "$root/deploy/docs/$1"
  say "that took $SECONDS s"
)

launcher=$(realpath "${CS:-$countersign}")
if [ "${1:-}" = tarball ]; then
  tar -xzf "$(tarball)" -C "$work"
  launcher=$(echo "$work"/countersign-*/bin/countersign)
fi
mkdir "$work"/{bin,tutorial,step}
cd "$work/tutorial"
COUNTERSIGN_HOME=$PWD/home
GNUPGHOME=$work follow start/tutorial.md "$launcher"

cd "$work/step"
COUNTERSIGN_HOME=$PWD/home
follow setup/trial-ring.md "$launcher"
secrets=$(find "$COUNTERSIGN_HOME" -name '*.card' -o -name '*.pin' -o -name 'ada*.p12')
[ -z "$secrets" ] || fail "the ring's home holds a person's secret: $secrets"

# The guides save time as the scenarios do, with one JVM for their short commands and cards that are cheap to open.
for name in ada bo; do cp pin $name.pin; done
must test_program agent.internal.CheapCards ada bo
start_command_server
[ "$(id -u)" -ne 0 ] || mkdir -p /run/sshd
follow administer/people.md "$CS"
follow guides/ssh-certificates.md "$CS"
follow guides/root-ca-and-acme.md "$CS"
follow guides/sign-packages.md "$CS"
stop_command_server
