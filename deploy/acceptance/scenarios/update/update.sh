# shellcheck shell=bash disable=SC2154
# The release's commands name the tarball and begin the update. They are killed. This build's go on, are killed too, and finish it.
remember "new_build=$(cs ring software --show "$(tarball)" --format json | jq -r '.. | .hash? // empty' | head -n 1)"
start_load --grant
approved ring software "$(tarball)" --yes
has_reached() { [ -f "$nodes/$1/build" ] || ! kill -0 "$updating"; }
# update_until DEVICE
update_until() {
  "$LAUNCHER" node update --from "$(tarball)" >interrupted 2>&1 &
  updating=$!
  limit=600 eventually has_reached "$1"
  kill -9 $updating || fail "$(cat interrupted)"
  wait $updating 2>/dev/null || true
}
update_until basalt
use_build "$countersign"
update_until cobalt
must cs node update
for node in "$nodes"/*; do runs_new "$(pid_of "${node##*/}")" || fail "${node##*/} does not run the new build: $(cat said)"; done
must json '[.nodes[]] | unique == ["unchanged"]' cs node update
approved ring software --finish --yes
load_goes_on
stop_load
