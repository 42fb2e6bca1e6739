# shellcheck shell=bash disable=SC2154
# The release's commands name the tarball and begin the update. They are killed, and this build's finish it.
remember "new_build=$(cs admin software --show "$(tarball)" --format json | jq -r '.. | .hash? // empty' | head -n 1)"
start_load --grant
approved admin software "$(tarball)" --yes
"$LAUNCHER" node update --from "$(tarball)" >interrupted 2>&1 &
updating=$!
has_begun() { [ -f "$nodes/basalt/build" ] || ! kill -0 $updating; }
limit=600 eventually has_begun
kill -9 $updating || fail "$(cat interrupted)"
wait $updating 2>/dev/null || true

use_build "$countersign"
must cs node update
for node in "$nodes"/*; do runs_new "$(pid_of "${node##*/}")" || fail "${node##*/} does not run the new build: $(cat said)"; done
must json '[.nodes[]] | unique == ["unchanged"]' cs node update
approved admin software --finish --yes
load_goes_on
stop_load
