# shellcheck shell=bash disable=SC2154
# Two of the three devices are lost, and come back from their backups.
approved backup amber basalt --custodians ada,bo,cy --need 2 -o usb
with_cards ada cy
must cs backup verify usb/* "${cards[@]}"
stop_nodes amber basalt
rm -r "${nodes:?}"/{amber,basalt}
says '[45]' '' cs backup restore usb/* "${cards[@]}" --wait 0 --yes
await_up amber basalt
finished backup restore confirm
must json 'all(.state == "stale")' cs backup list
