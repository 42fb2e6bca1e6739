#!/usr/bin/env bash
# The README's test command, as CI runs it beside a scenario. The checkout is built, so Maven leaves the jars as they are.
set -euo pipefail
cd "$(dirname "$0")/../../.."
# shellcheck source=deploy/acceptance/library/jit.sh
. deploy/acceptance/library/jit.sh
# Each further JVM would compile the same code again. The scenarios still verify classes.
# Its several JVMs would otherwise starve the scenario, whose nodes have deadlines.
exec nice -n 3 mvn --no-transfer-progress verify -Dcountersign.ci=true -DforkCount=1 \
  "-Dtests.machine=-XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote ${huge_pages[*]} ${early_jit[*]}"
