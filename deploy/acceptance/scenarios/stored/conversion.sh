# shellcheck shell=bash disable=SC2034,SC2154
# Three people take over from the machines. They approve a signature, a change and a renewal, and manage a local class.
new_cards una vic wen yara clerk
cheapen una vic yara
sed '/^ey/s/^\(.\{30\}\)./\1_/' "$people/una.enrol" | head -c 600 >damaged.enrol || true
says '[1-9]' damaged.enrol cs member add damaged.enrol --device all --accept-enrolments
says 1 '' cs member add "$people/una.enrol" --device all --non-interactive
says 3 '' cs member add "$people/una.enrol" --device all --revoke-machines --accept-enrolments
must cs member add "$people"/{una,vic,wen}.enrol --device all --revoke-machines --accept-enrolments --wait "$limit"
share_connection

approvers='una vic'
file=$(document)
approved sign "$file"
verifies "$file"
approved member add "$people/yara.enrol" --device all --revoke wen --accept-enrolments
approvers='vic yara'
approved ring renew emerald

approved member class add clerks --device emerald --quorum 2 --key main
ask member add "$people/clerk.enrol" --class clerks --accept-enrolments >/dev/null
says 0 'local-[0-9]*-class-clerks' at una inbox
finished member add "$people/clerk.enrol" --class clerks --accept-enrolments
says 0 'clerk.*clerks' cs member list
stop_ring
