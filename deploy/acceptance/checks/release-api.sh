#!/usr/bin/env bash
# Every public Java type and member of a built release is still there, binary and source compatible (japicmp).
#
#   RELEASES=FOLDER release-api.sh [VERSION]     # by default the latest
set -euo pipefail
# shellcheck source=deploy/acceptance/library/releases.sh
. "$(dirname "$0")/../library/releases.sh"
version=${1:-$latest}
RELEASES=$(realpath "${RELEASES:?name the folder with the built checkout $version}")
export RELEASES
if [[ " ${releases[*]} " != *" $version "* || ! -d $RELEASES/$version/deploy/target ]]; then
  echo "$RELEASES has no built release $version. The releases are ${releases[*]}" >&2
  exit 1
fi
cd "$(dirname "$0")/../../.."
mvn --batch-mode --no-transfer-progress --non-recursive -Preleased-api "japicmp:cmp@$version"
