# shellcheck shell=bash disable=SC2034,SC2154
# A ring of the latest release grows to three coordinators in the middle of a CI job's release. Its coordinators are then moved, replaced and
# updated while it signs. It needs that release built.
steps=(released growth majority membership update)
# shellcheck source=deploy/acceptance/library/releases.sh
. "$scenarios/../library/releases.sh"
people=$work/people
approvers='ada bo'

# Each coordinator serves, or could take over.
all_ready() { json 'all(.findings[].cause; test("coordinator") and . != "coordinator-settings-differ" | not)' cs status; }
# coordinators_that STATE: prints those that 'status' shows so.
coordinators_that() { cs status | sed -n "s/^  \([a-z]*\)  *$1\$/\1/p"; }
# has_logged NODE PATTERN
has_logged() { grep -aq -- "$2" "$nodes/$1/run/node.log"; }
