#!/usr/bin/env bash
# The part of freeze-0.8.0.sh that makes a ring of three laptops: freeze-0.8.0-laptops.sh LAUNCHER DIRECTORY
# It holds the first meeting, and one that Cy misses. Each holder's home directory then goes into DIRECTORY.
# shellcheck source=deploy/acceptance/library/laptops.sh
. "$(dirname "$0")/../library/laptops.sh"
# shellcheck source=deploy/acceptance/library/laptops-meeting.sh
. "$(dirname "$0")/../library/laptops-meeting.sh"
countersign=$1
today=$(date --utc +%F)

laptop_new ada bo cy
gather "$today" 192.0.2 ada bo cy
for holder in ada bo cy; do
  (umask 077 && echo "the PIN of $holder" >"$work/$holder/$holder.pin")
  run_on $holder 0 "card new $holder --card $holder.card --pin-file $holder.pin"
done
cp "$work"/{bo,cy}/*.enrol "$work/ada"
run_on ada 0 'ring init --ring master --holders ada.enrol,bo.enrol,cy.enrol --x509-root --bits 2048 --non-interactive'
on ada 'countersign ring ceremony table ring.conf --card ada.card --pin-file ada.pin --accept-roster' >"$work/table" 2>&1 </dev/null &
seats=($!)
until_true 120 grep -q 'join --laptop cy-laptop' "$work/table"
for holder in bo cy; do
  on $holder "$(grep -om1 "countersign ring join --laptop $holder-laptop.*" "$work/table") --accept-roster" >"$work/$holder.join" 2>&1 </dev/null &
  seats+=($!)
done
for seat in "${seats[@]}"; do wait "$seat" || fail "the ceremony: $(tail -n 5 "$work"/{table,*.join})"; done

open_meeting "$today" ada bo cy
agree "key public primary --as openpgp --user-id 'Example Project <keys@example.org>' -o master.asc"
agree "ca init --key root --subject 'CN=Example Root' -o root.pem"
close_meeting

open_meeting "$(date --utc --date tomorrow +%F)" ada bo
agree 'key openpgp expire master.asc 2y -o extended.asc'
agree 'key openpgp revoke master.asc -o for-the-safe.asc'
agree 'ca crl --key root --days 400'
close_meeting

find "$work"/{ada,bo,cy} -path '*/run/*' -delete
! grep -rlF "$work" "$work"/{ada,bo,cy} || fail "these files name a folder of this machine"
mkdir "$2"
cp -a "$work"/{ada,bo,cy} "$2"
