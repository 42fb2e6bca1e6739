# shellcheck shell=bash disable=SC2154
# The recommended ring that freeze-0.7.0.sh stored starts under this build. Its pauses hold, and its waiting list is finished
# from a pending file that lacks some content. A backup says that basalt had a token, and the backups renew into the append-only store.
open_team 0.7.0
sed -i "s|/var/tmp/countersign-samples|$PWD|" "$nodes/../backup-renewal.json"
must cs up --one-process --wait 600

soon '[0-9]*' 'the site is closed' cs status
says 0 '^resumed: device amber' cs resume --device amber --yes
says 3 'cy paused .*CI was stolen' cs sign "$(document)" --key minisign --as minisign
# Bo has approved the list.
must at cy approve "$(cat waiting.id)" --document large --yes
must cs sign --list waiting.conf --valid-for 168 --wait "$limit"
absent waiting.conf.pending
for list in waiting to-commit/signing; do must cs verify --list $list.conf --require compared=2; done

with_cards ada cy
restore=(backup restore store/basalt-????????-*.backup --fingerprint "$(fingerprint)" "${cards[@]}" --yes)
COUNTERSIGN_HOME=$PWD/new-host says 3 'basalt had a token' cs "${restore[@]}"
COUNTERSIGN_HOME=$PWD/new-host says '[04]' 'basalt' cs "${restore[@]}" --without token

is_renewed() { [ "$(find store -name '*.backup' | wc -l)" -ge 10 ]; }
STORE=$root/deploy/src/dist/bin/countersign-store STORE_FILES=100 "$countersign" backup seal --follow >renewal 2>&1 &
follower=$!
eventually is_renewed
eventually json 'all(.state == "current")' cs backup list
kill $follower
wait $follower || true
is_newest
stop_ring
