# shellcheck shell=bash disable=SC2034,SC2154
# A running ring of the latest release, with people, a locked key, a CA, a backup and a service with data,
# updates itself to this build's tarball while it signs. Updates that must fail then do. It needs that release built.
steps=(ring update afterwards protections broken-build unnamed-build)
# shellcheck source=deploy/acceptance/library/releases.sh
. "$scenarios/../library/releases.sh"
# shellcheck source=deploy/acceptance/scenarios/unsealing.sh
. "$scenarios/unsealing.sh"
people=$work/people

# runs_new PID: the process runs the build of the tarball.
runs_new() { grep -qF "/software/${new_build:?}/lib/" "/proc/$1/cmdline"; }
