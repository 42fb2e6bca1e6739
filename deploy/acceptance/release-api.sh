#!/usr/bin/env bash
# Every public Java type and member of the release is still there, binary and source compatible (japicmp).
set -euo pipefail
: "${RELEASED:?name a built checkout of the release}"
cd "$(dirname "$0")/../.."
mvn --batch-mode --no-transfer-progress --non-recursive -Preleased-api japicmp:cmp
