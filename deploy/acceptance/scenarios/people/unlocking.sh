# shellcheck shell=bash disable=SC2154
# A copy of a device yields no locked share. A restart voids a person's answers. One key goes through all unlock modes.
# yields KEYS
yields() { [ "$(copy_yields amber)" = "$1" ] || fail "a copy of amber yields '$(copy_yields amber)', want '$1'"; }
cs key public nightly >nightly.pem
says '[01]' 'are locked by approvers' on amber doctor --all
says 1 'file, arming or request' cs key settings nightly --unlock never
says 0 'nothing to unlock' cs key unlock swa
yields nightly

id=$(ask key refresh swa)
says 0 'also unlocks the share of the admin key swa' at ada approve "$id" --yes
reboot_nodes amber basalt
soon 0 'ada must approve again, to unlock amber, basalt' cs status --all
approve "$id" dee ada
says 0 'key swa is in epoch' cs key refresh swa --wait "$limit"

for mode in request arming; do approved key settings nightly --unlock $mode; done
locks nightly 'arming; locked (2 of ada, bo, cy, dee): amber, basalt, cobalt'
yields ''
file=$(document)
says 5 'countersign key unlock nightly' cs sign "$file" --key nightly --wait 1
says '[12]' "too few devices are armed to sign: run 'countersign key unlock nightly'" cs doctor
approved key unlock nightly
must cs sign "$file" --key nightly --wait "$limit"
verifies "$file" nightly.pem
locks nightly 'arming; armed: amber, basalt, cobalt'
reboot_nodes amber
locks nightly 'arming; armed: basalt, cobalt; locked (2 of ada, bo, cy, dee): amber'

approved key settings nightly --unlock file
approved key unlock nightly
yields nightly
eventually json 'all(.findings[]; .cause != "share-unusable")' cs status
