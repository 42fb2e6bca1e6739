#!/usr/bin/env bash
# Records a release's Java API, commands and OpenAPI files in its directory of the test resources: RELEASES=FOLDER freeze-interfaces.sh VERSION
# FOLDER/VERSION is a built checkout of the release. A file that is there already stays. ReleasedApiIT and ReleasedInterfaceIT read them.
set -euo pipefail
# shellcheck source=deploy/acceptance/library/releases.sh
. "$(dirname "$0")/../library/releases.sh"
version=${1:?name the release}
checkout=${RELEASES:?name the folder with the checkouts of the releases}/$version
programs=$(dirname "$0")/../../src/test/java/io/countersign/deploy/compat
jars=$(find "$checkout/deploy/target" -maxdepth 2 -name '*.jar' ! -name '*-tests.jar' | sort | paste -sd:)

# record FILE COMMAND...
record() {
  local content
  [ ! -e "$frozen/$version/$1" ] || return 0
  content=$("${@:2}")
  echo "$content" >"$frozen/$version/$1"
}

mkdir -p "$frozen/$version"
earlier=()
for release in "${releases[@]}"; do
  [ "$release" != "$version" ] || break
  earlier+=("$frozen/$release/api.txt")
done
record api.txt java -cp "$jars" "$programs/PublicApi.java" "${earlier[@]}"
record commands.txt java -cp "$jars" "$programs/CommandList.java"
record openapi.json cat "$checkout/coordinator/src/main/resources/io/countersign/coordinator/http/openapi.json"
[ ! -d "$checkout/deploy/service" ] ||
  record service-openapi.json cat "$checkout/deploy/service/src/main/resources/io/countersign/service/internal/http/openapi.json"
