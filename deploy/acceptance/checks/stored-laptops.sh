#!/usr/bin/env bash
# The ring of laptops that release 0.8.0 stored meets a year later under this build. Cy, who missed the last meeting, catches up and
# asks for the next CRL. Needs root and libfaketime.
# shellcheck source=deploy/acceptance/library/laptops.sh
. "$(dirname "$0")/../library/laptops.sh"
# shellcheck source=deploy/acceptance/library/laptops-meeting.sh
. "$(dirname "$0")/../library/laptops-meeting.sh"

tar -xzf "$root/deploy/src/test/resources/released/0.8.0/samples.tar.gz" -C "$work" --no-same-owner files/laptops files/frozen-at
mv "$work"/files/laptops/* "$work"
laptop_new bo cy
frozen=$(cat "$work/files/frozen-at")

run_on bo 0 status
has_line 'the CRL of key root' "$work/said" || fail "status does not show the stored CRL: $(cat "$work/said")"
run_on bo 0 'key public primary --as openpgp -o key.asc'

open_meeting "$(date --utc --date "@$((frozen + 365 * 86400))" +%F)" cy bo
agree 'ca crl --key root --days 400'
has_line '^CRL 2,' "$work/said" || fail "the CRL does not follow that of the missed meeting: $(cat "$work/said")"
on cy 'openssl crl -in root.crl -CAfile ../ada/root.pem -noout' 2>&1 | has_line 'verify OK' || fail "the CRL does not verify"
close_meeting
has_line "ada-laptop last met on $(date --utc --date "@$((frozen + 86400))" +%F)" "$work/said" || fail "the attendance is lost: $(cat "$work/said")"
say "two laptops met, continued the root's CRLs, and knew when the third was last there"
