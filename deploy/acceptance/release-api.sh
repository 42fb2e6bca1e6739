#!/usr/bin/env bash
# Every public Java type and member of each release is still there, binary and source compatible (japicmp).
set -euo pipefail
RELEASES=$(realpath "${RELEASES:?name the folder with the built checkouts 0.1.0 and 0.2.0}")
export RELEASES
cd "$(dirname "$0")/../.."
mvn --batch-mode --no-transfer-progress --non-recursive -Preleased-api japicmp:cmp@0.1.0 japicmp:cmp@0.2.0
