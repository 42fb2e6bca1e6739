# shellcheck shell=bash disable=SC2154
# Many requests wait while nobody approves, and are then all approved. None is lost, and the coordinator's memory stays bounded.
requests=100
[ -z "${FULL:-}" ] || requests=10000
must cs lab drill load --requests $requests --clients 20
