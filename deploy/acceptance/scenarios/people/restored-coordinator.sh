# shellcheck shell=bash disable=SC2154
# The only coordinator is lost, and restored from its backup. The CA still knows its revocation, and a later one returns from the devices.
approved backup hub --custodians ada,dee,fay --need 2 -o usb
says 0 'hub is in' on hub backup seal hub -o usb
approved ca revoke "$work/www.pem" --reason superseded -o ca.crl
approved ca ocsp "$work/www.pem" -o responses
must cs node welcome --output ring.welcome
destroy hub
says 2 '' cs status

with_cards ada dee
says '[04]' hub on hub restore usb/hub-*.backup "${cards[@]}" --welcome ring.welcome --fingerprint "$(fingerprint cobalt)"
ticket=$(grep -oE 'hub:[0-9a-z-]+:[0-9a-z-]+' said | tail -n 1)
boot hub
await_up basalt cobalt dolomite emerald
approved restore confirm "$ticket"

soon '[12]' "authority ca: the CA database is behind" cs doctor
has said 'countersign ca crl --recover --key ca'
says 6 'newest CRL does not, as after a restore' cs ca ocsp --all -o responses
says 6 'is newer' cs ca crl --fetch -o ca.crl
rm ca.crl
approved ca crl --recover -o ca.crl
has said 'CRL 3, entries: 2'
says '[012]' '' cs doctor
lacks said 'CA database is behind'
says 4 '' cs ca ocsp --all -o responses --wait 0
says 2 'certificate revoked' openssl verify -crl_check -CAfile "$work/root.pem" -CRLfile ca.crl "$work/www.pem"
says 2 'certificate revoked' openssl verify -crl_check -CAfile "$work/root.pem" -CRLfile ca.crl "$work/mail.pem"
approve_open
