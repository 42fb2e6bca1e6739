# shellcheck shell=bash disable=SC2154
# The ring that freeze-0.6.0.sh stored starts under this build, with basalt and dock under a token. Its pauses hold until they are ended,
# its waiting lists and its waiting record are finished, and its backups renew.
open_team 0.6.0
echo "directories.tokendir = $PWD/tokens" >softhsm.conf
sed -i "s|/var/tmp/countersign-samples|$PWD|" "$nodes"/{basalt,dock}/token.json "$nodes/../backup-renewal.json"
must cs up --wait 600

soon '[0-9]*' 'the site is closed' cs status
says 0 '^resumed: device amber' cs resume --device amber --yes
says 3 'cy paused .*CI was stolen' cs sign "$(document)" --key held
# Ada has agreed to this, and has approved the list 'waiting'.
must json '.state == "resumed"' at bo resume --key held --yes
must at bo approve "$(cat waiting.id)" --document dist --yes
for name in ada bo; do must at $name approve "$(cat comments.id)" --document dist --yes; done
says 1 'asked for without its files. paths' cs sign --list waiting.conf --valid-for 168
for list in waiting comments finished; do
  echo 'signed-paths = false' >>$list.conf
  must cs sign --list $list.conf --valid-for 168 --wait "$limit"
  absent $list.conf.pending
  must cs verify --list $list.conf
done
must openssl dgst -sha256 -verify team-people-main.pem -signature waiting/signed/arm/app.txt.sig dist/arm/app.txt
must minisign -V -p minisign.pub -m dist/arm/app.txt -x comments/signed/arm/app.txt.minisig

must cs ca chain --former 1 --key ca -o stored.pem
must cmp former.pem stored.pem
with_cards bo
says 0 'key held: its lock opens' cs backup verify store/amber-*.backup --piece ada.piece "${cards[@]}"

approve "$(cat relaxed.id)" ada bo
soon 0 'compare  *optional' cs key limits strict

"$countersign" backup seal --follow >renewal 2>&1 &
follower=$!
soon 0 'basalt is in the store' cat renewal
eventually json 'map(.state) == ["current", "current"]' cs backup list
kill $follower
wait $follower || true
is_newest
stop_ring
