#!/usr/bin/env bash
# Runs a spec that needs no scenario's ring in real Chromium. Needs Node.js 26 or later, and chromium or $CHROMIUM.
# With SCREENSHOTS=FOLDER, it keeps a picture of each page that it checks.
# With FIREFOX=PROGRAM, it uses that Firefox instead.
# `console.sh auditing` runs web/auditing.spec.js: the search, the export, ended requests and people. It needs no ring.
# `console.sh certificates` runs web/certificates.spec.js: the search, and requests to issue and revoke. It needs no ring.
# `console.sh deciding` runs web/deciding.spec.js: what the inbox and the sheet tell an approver. It needs no ring.
# `console.sh demo` runs web/demo.spec.js: `countersign demo --console`, which makes its own ring. KEY_TYPE=ed25519 gives it such a key.
# `console.sh hostile` runs web/hostile.spec.js: the pages face a mock coordinator that lies. It needs no ring.
# `console.sh mishaps` runs web/mishaps.spec.js: refusals, failed comparisons, lost replies and wrong files. It needs no ring.
# `console.sh operators` runs web/operators.spec.js: the pages of a crypto service. It needs no ring.
# `console.sh refusing` runs web/refusing.spec.js: a visitor of the demo mistypes addresses, reloads during enrolment, and refuses.
# `console.sh releasing` runs web/releasing.spec.js: a release as one row, one sheet and one decision. It needs no ring.
# shellcheck source=deploy/acceptance/lib.sh
. "$(dirname "$0")/../lib.sh"
# shellcheck source=deploy/acceptance/library/jit.sh
. "$root/deploy/acceptance/library/jit.sh"
export COUNTERSIGN_CLIENT_OPTS=${late_jit[*]}
web=$root/deploy/acceptance/web
spec=${1:?name auditing, certificates, deciding, demo, hostile, mishaps, operators, refusing or releasing}.spec.js
[[ -d $web/node_modules/playwright-core ]] || npm ci --prefix "$web" --ignore-scripts --no-audit --no-fund
cd "$work"

if [[ $spec == operators.spec.js ]]; then
  # The service ends with its standard input, and so with this script.
  coproc service { ring_java "${late_jit[@]}" io.countersign.service.internal.node.OperatedService "$work" 2>service.log; }
  exec 3<&"${service[0]}"
  SERVICE=$(grep -m 1 -o 'https://localhost:[0-9]*' <&3) || fail "the service did not start: $(cat service.log)"
  export SERVICE
fi
COUNTERSIGN=$countersign node "$web/$spec" || fail "$spec"
