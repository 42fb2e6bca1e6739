# shellcheck shell=bash disable=SC2154
# Stock tools accept record 0, and the certificates of the ceremony and of later days. The ring locks a key, renews itself and rehearses.
new_cards ada bo cy
cheapen ada bo cy
must cs up --unattended --no-dealer --one-process --devices 3 --threshold 2 --heartbeat-sources 1 --people "$people/ada.enrol,$people/bo.enrol,$people/cy.enrol" --wait 600
share_connection
keep_public_key
cs key public swa >"$work/swa-key.pem"
verifies_record "$nodes/../ring.jws" "$work/swa-key.pem"
kept=$(echo "$COUNTERSIGN_HOME"/ceremonies/local-*)
says 0 'swa (2-of-3, Ed25519) had no dealer' cs ring ceremony verify "$kept/transcript"
soon 0 'key swa, unlock request; locked (.*): amber, basalt, cobalt' cs status --all

approved member certificate cy --output cy.pem
approved member certificate amber --share swa --output share.pem
must openssl verify -check_ss_sig -CAfile "$kept/certificates/swa.pem" "$kept"/certificates/*.pem cy.pem share.pem
says 0 'Signature Algorithm: ED25519' openssl x509 -in cy.pem -noout -text

# The console signs in several formats with this one key.
approved key limits main --clear all --yes
approved ring renew --all --days 900
approved key settings main --unlock request
soon 0 'key main, unlock request; locked (.*): amber, basalt, cobalt' cs status --all
soon 4 'pending person  ada' cs ring rehearse
for name in ada bo cy; do says 0 'has answered' at $name ring rehearse --card "$(card_of $name)"; done
soon 0 'locked  device  cobalt  *swa/' cs ring rehearse
