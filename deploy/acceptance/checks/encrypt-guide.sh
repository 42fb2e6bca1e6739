#!/usr/bin/env bash
# Runs the guide in docs/service/service.md with its policy, and compares their output with the page.
# VERBOSE=1 shows all output, and COLD=1 starts a process for every command.
# shellcheck source=deploy/acceptance/scenarios/library.sh
. "$(dirname "$0")/../scenarios/library.sh"
# shellcheck source=deploy/acceptance/library/page.sh
. "$(dirname "$0")/../library/page.sh"

guide=$root/deploy/docs/service/service.md
countersign() { cs "$@"; }
mkdir "$work/step"
cd "$work/step"
awk '/^```/ { inside = 0 } $0 == "# policy.conf" { inside = 1 } inside' "$guide" >policy.conf
follow_page "$guide"
stop_command_server
