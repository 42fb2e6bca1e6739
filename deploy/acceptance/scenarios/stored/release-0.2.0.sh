# shellcheck shell=bash disable=SC2034,SC2154
# The ring that freeze-0.2.0.sh stored starts under this build. Its waiting requests, delegations, locks, CA and service go on.
open_team 0.2.0
approvers='ada bo'
must cs up --one-process --service --wait 600

# Ada has approved each of these, and bo has signed as one of two delegates.
must at cy approve "$(cat waiting.id)" --for dee --yes
must cs request download "$(cat waiting.id)" --output waiting.sig --wait "$limit"
for request in waiting-batch claims; do approve "$(cat $request.id)" bo; done
must cs sign third fourth --valid-for 168 --wait "$limit"
for file in waiting third fourth; do verifies $file; done
must cs sign claims --as jws --valid-for 168 --wait "$limit"

# The grant has one use left.
signs --grant "$(cat grant.id)"
says 3 'used up' cs sign "$(document)" --grant "$(cat grant.id)"
approved key unlock locked
file=$(document)
approved sign "$file" --key locked
verifies "$file" team-locked.pem

unseal
for sealed in invoice.enc invoice.rotated; do
  must cs service 'do' decrypt "${invoices[@]}" $sealed -o opened --force
  must cmp opened invoice
done
must cs service 'do' verify "${invoices[@]}" invoice
says 0 'CRL 2, entries: 1' cs ca crl --key ca -o next.crl
says 2 'certificate revoked' openssl verify -crl_check -CAfile root.pem -CRLfile next.crl old.pem
with_cards ada bo
must cs backup verify usb/*.backup "${cards[@]}"

upgrades 3
file=$(document)
approved sign "$file"
verifies "$file"
for file in first substituted represented granted; do proves $file main; done
stop_ring
