# shellcheck shell=bash disable=SC2154
# A guarded ring that erases after a day of silence was switched off for three days, and is on another host. It keeps its shares,
# its signatures, its access token and its further key.
[ -d "$files" ] || thaw 0.1.0
open_ring embedded
share_hashes >shares
says 0 'erasing is ON.*running for 1 day' cs up --one-process --wait 600
returns parallel
returns further
goes_on
share_hashes | cmp - shares
says 0 monitor cs member token list
must cs member revoke carla --wait "$limit"
public_key=$files/embedded-further.pem signs --key further --evidence
for end in '' .sig .evidence; do cp "$file$end" "$work/early$end"; done
eventually cs doctor
stop_ring
