#!/usr/bin/env bash
# Runs the curl example of docs/reference/api.md. Needs $CS and $COUNTERSIGN_HOME; starts in an empty directory.
set -euo pipefail
page="$(dirname "${BASH_SOURCE[0]}")/../../docs/reference/api.md"
awk '/^```$/ { copy = 0 } copy; /^```bash$/ { copy = 1 }' "$page" >example.sh

mkdir bin
printf '#!/usr/bin/env bash\nexec %q "$@"\n' "$CS" >bin/countersign
chmod +x bin/countersign
PATH="$PWD/bin:$PATH" no_proxy='*' timeout 180 bash -euo pipefail example.sh | tee output

if ! grep -qx 'Verified OK' output; then
  echo "FAILED: the example of $page made no valid signature" >&2
  exit 1
fi
