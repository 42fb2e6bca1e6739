# shellcheck shell=bash disable=SC2034,SC2154
# Three people take over from the machines. They approve a signature, a change and a renewal, and manage a local class.
new_cards una vic wen yara clerk
cheapen una vic yara
sed '/^ey/s/^\(.\{30\}\)./\1_/' "$people/una.enrol" | head -c 600 >damaged.enrol || true
says '[1-9]' damaged.enrol cs admin add-agent damaged.enrol --device all --accept-enrolments
says 1 '' cs admin add-agent "$people/una.enrol" --device all --non-interactive
says 3 '' cs admin add-agent "$people/una.enrol" --device all --revoke-machines --accept-enrolments
must cs admin add-agent "$people"/{una,vic,wen}.enrol --device all --revoke-machines --accept-enrolments --wait "$limit"
share_connection

approvers='una vic'
file=$(document)
approved sign "$file"
verifies "$file"
approved admin add-agent "$people/yara.enrol" --device all --revoke wen --accept-enrolments
approvers='vic yara'
approved admin renew emerald

approved admin class add clerks --device emerald --quorum 2 --key main
ask admin add-agent "$people/clerk.enrol" --class clerks --accept-enrolments >/dev/null
says 0 'local-[0-9]*-class-clerks' at una inbox
finished admin add-agent "$people/clerk.enrol" --class clerks --accept-enrolments
says 0 'clerk.*clerks' cs admin members
stop_ring
