# shellcheck shell=bash disable=SC2154
# Two of the four devices are lost, so fewer than t remain. Custodians restore them on empty machines, with their locks.
approved backup amber basalt --custodians ada,dee,fay --need 2 -o usb
for device in amber basalt; do says 0 "$device is in" on $device backup seal $device -o usb; done
must cs node welcome --output ring.welcome
pin=$(fingerprint cobalt)

# Dee first proves a backup on her empty machine. Ada answers from hers: for the file, then for its locks.
with_cards dee
proof=(at dee backup verify usb/amber-*.backup --ask "${cards[@]}" --fingerprint "$pin")
release_piece() { must at ada backup release proof.request --words "$(sed -n 's/.*read them its words: //p' said)"; }
says 4 'amber needs 1 of ada, fay' "${proof[@]}"
release_piece
says 4 'its lock of key swa needs 1 of' "${proof[@]}" --piece ada.piece
release_piece
says 0 'key swa: its lock opens, and the share matches' "${proof[@]}" --piece ada.piece

destroy amber basalt
soon '[12]' 'device basalt: does not answer.*main.* cannot sign' cs doctor
has said 'backup restore FILE.*custodians of the backup of basalt'

with_cards dee fay
tickets=()
for device in amber basalt; do
  says 4 'backup restore confirm' on $device backup restore usb/"$device"-*.backup "${cards[@]}" --welcome ring.welcome --fingerprint "$pin" --yes
  tickets+=("$(grep -oE "$device:[0-9a-z-]+:[0-9a-z-]+" said | tail -n 1)")
done
boot amber basalt
locks swa 'request; locked (.*): amber, basalt, cobalt, dolomite'
# The record orders a refresh, so that the lost disks become useless. The command files the unlock requests, and ends only after the commit.
approved backup restore confirm "${tickets[@]}"
must json 'all(.resharings[]; .cause != "ordered")' cs status
must json 'all(.state == "stale")' cs backup list
