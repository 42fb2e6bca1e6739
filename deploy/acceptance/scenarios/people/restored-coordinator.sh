# shellcheck shell=bash disable=SC2154
# The only coordinator is lost, and restored from its backup. The CA still knows its revocation.
approved backup hub --custodians ada,dee,fay --need 2 -o usb
says 0 'hub is in' on hub backup seal hub -o usb
must cs admin welcome --output ring.welcome
destroy hub
says 2 '' cs status

with_cards ada dee
says '[04]' hub on hub restore usb/hub-*.backup "${cards[@]}" --welcome ring.welcome --fingerprint "$(fingerprint cobalt)"
ticket=$(grep -oE 'hub:[0-9a-z-]+:[0-9a-z-]+' said | tail -n 1)
boot hub
await_up basalt cobalt dolomite emerald
approved restore confirm "$ticket"

approved ca crl -o ca.crl
has said 'CRL 2, entries: 1'
says 0 'www.pem: OK' openssl verify -x509_strict -crl_check -CAfile "$work/root.pem" -CRLfile ca.crl "$work/www.pem"
says 2 'certificate revoked' openssl verify -crl_check -CAfile "$work/root.pem" -CRLfile ca.crl "$work/mail.pem"
