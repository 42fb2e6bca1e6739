#!/usr/bin/env bash
# Runs the commands of docs/guides/move-an-openpgp-key.md on a ring like the tutorial's, and compares their output with the page.
# VERBOSE=1 shows all output, and COLD=1 starts a process for every command.
# shellcheck source=deploy/acceptance/scenarios/library.sh
. "$(dirname "$0")/../scenarios/library.sh"
# shellcheck source=deploy/acceptance/library/page.sh
. "$(dirname "$0")/../library/page.sh"

countersign() { cs "$@"; }
# Ends the page's loop of approvers if a command fails.
undo() { rm -f "$work/step/approving"; }
mkdir "$work/step"
cd "$work/step"
COUNTERSIGN_HOME=$PWD/home
echo 'only for this check' | tee pin ada.pin >bo.pin
for name in ada bo cy; do must cs card new $name --card $name.card --output $name.enrol --pin-file pin; done
must test_program agent.internal.CheapCards ada bo
must cs up --unattended --one-process --bits 2048 --devices 3 --threshold 2 --heartbeat-sources 0 --people ada.enrol,bo.enrol,cy.enrol --wait 600
follow_page "$root/deploy/docs/guides/move-an-openpgp-key.md"
stop_command_server
