# shellcheck shell=bash disable=SC2034,SC2154
# A running ring of the release $RELEASE, by default the latest, with people, a locked key, a CA, a backup and a service with data,
# updates itself to this build's tarball while it signs. Updates that must fail then do. It needs that release built.
steps=(ring update afterwards protections broken-build unnamed-build)
# shellcheck source=deploy/acceptance/library/releases.sh
. "$scenarios/../library/releases.sh"
# shellcheck source=deploy/acceptance/scenarios/unsealing.sh
. "$scenarios/unsealing.sh"
version=${RELEASE:-$latest}
people=$work/people
# Only the ring of the latest release also gets the protections that one machine can have.
[ "$version" = "$latest" ] || steps=(ring update afterwards broken-build unnamed-build)

# runs_new PID: the process runs the build of the tarball.
runs_new() { grep -qF "/software/${new_build:?}/lib/" "/proc/$1/cmdline"; }
