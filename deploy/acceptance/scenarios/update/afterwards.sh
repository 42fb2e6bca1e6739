# shellcheck shell=bash disable=SC2154
# All that the release made works: the locked CA key with its revocation, the service's data, the evidence and the backup.
must openssl req -new -nodes -newkey ed25519 -keyout new.key -out new.csr -subj /CN=new.example.com
approved ca issue new.csr --profile server -o new.pem
approved ca crl -o ca.crl
has said 'CRL 2, entries: 1'
says 0 'new.pem: OK' openssl verify -x509_strict -crl_check -CAfile "$work/root.pem" -CRLfile ca.crl new.pem
says 2 'certificate revoked' openssl verify -crl_check -CAfile "$work/root.pem" -CRLfile ca.crl "$work/old.pem"

unseal
must cs service 'do' decrypt "${invoices[@]}" "$work/invoice.enc" -o invoice
must cmp invoice "$work/invoice"
must cs verify "$work/invoice" "$work/invoice.sig" --evidence "$work/invoice.evidence" --require key=main
with_cards bo cy
says 0 'key main: the share matches' cs backup verify "$work"/usb/amber-*.backup "${cards[@]}"
