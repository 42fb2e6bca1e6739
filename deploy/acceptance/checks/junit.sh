#!/usr/bin/env bash
# The README's command for the unit and integration tests, as CI runs it beside a scenario. The checkout is built, so Maven leaves the jars as they are.
#
#   junit.sh              mvn verify -Pintegration
#   junit.sh slow         only the tests that are tagged slow
#   junit.sh plain        mvn verify -Pintegration on a copy of the sources, as a user runs it, and with bytecode verified
set -euo pipefail
cd "$(dirname "$0")/../../.."
# shellcheck source=deploy/acceptance/library/jit.sh
. deploy/acceptance/library/jit.sh

# Each further JVM would compile the same code again, so Failsafe's JVM runs the module's unit tests too.
options=('-Dsurefire.excludes=**/*' '-Dfailsafe.includes=**/*Test.java,**/*IT.java')
case "$*" in
  '') ;;
  slow) options+=(-Pfull -Dgroups=slow) ;;
  plain)
    # Here each plugin runs its own tests.
    options=(-Dtests.verifier= "-Dcountersign.external=$PWD/../shared/external")
    copy=$(mktemp -d)
    trap 'rm -rf "$copy"' EXIT
    git ls-files -z --cached --others --exclude-standard | tar -c --ignore-failed-read --null -T - | tar -x -C "$copy"
    cd "$copy"
    ;;
  *) echo "usage: junit.sh [slow | plain]" >&2 && exit 2 ;;
esac
# Maven's several JVMs would otherwise starve the scenario, whose nodes have deadlines.
nice -n 3 mvn --no-transfer-progress verify -Pintegration "${options[@]}" -Dcountersign.ci=true -DforkCount=1 \
  "-Dtests.machine=${huge_pages[*]} ${early_jit[*]}"
