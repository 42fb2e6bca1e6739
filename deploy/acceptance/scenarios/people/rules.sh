# shellcheck shell=bash disable=SC2154
# Changes of quorum, chained approvals, approved manufacturers, longer lifetimes and a member's certificate.
cs key public nightly >nightly.pem
says '[13]' '' cs key quorum nightly 1
approvers='ada dee bo' approved key quorum nightly 3
approved key settings nightly --chained
file=$(document)
id=$(ask sign "$file" --key nightly)
approve "$id" ada dee
says 4 'waits for bo, cy' cs sign "$file" --key nightly --wait 1
approve "$id" bo
must cs sign "$file" --key nightly --evidence --wait "$limit"
verifies "$file" nightly.pem
# Each later approval at a device signs the one before it.
grep -o 'eyJ[A-Za-z0-9_-]*' "$file.evidence" | jq -Rr 'gsub("-"; "+") | gsub("_"; "/") | try (@base64d | fromjson.after // empty)' >links
[ "$(grep -cE '^[0-9a-f]{64}$' links)" -eq 4 ] || fail "want two chains of three approvals: $(cat links)"

# A repeated command makes no second request, and another change can replace it.
id=$(ask key settings nightly --veto)
[ "$(ask key settings nightly --veto)" = "$id" ] || fail "a repeated command made another request"
approved key settings nightly --no-chained --replace-pending
approved key quorum nightly 2

must openssl req -new -key "$work/acme.key" -CA "$work/acme.pem" -CAkey "$work/acme.key" -subj '/CN=Key 5/description=FIPS 140-3' -out key5.pem
acme=(ring manufacturer add acme "$work/acme.pem" --security-certificate key5.pem --card-signature)
says 3 "certifies 'Key 5' to 'FIPS 140-3'" cs "${acme[@]}" --card-model 'Key 5=EAL 7'
approved "${acme[@]}" --card-model 'Key 5'
says 0 'Key 5 certified to FIPS 140-3 with card signatures' cs member list
# From here on, devices count the approvals of dee only with the signatures of both keys.
must at dee card enrol --chain "$people/dee.chain" --card-signature --output "$people/dee.enrol" --force
approved member replace-card "$people/dee.enrol" --accept-enrolments
new_card fay
cheapen fay
says 3 manufacturer cs member add "$people/fay.enrol" --device all --accept-enrolments
approved ring manufacturer remove acme

approved member extend --days 900
says 0 ' card until ' cs ring record
# The end is rounded down to a midnight, and another midnight may have passed since.
must json '[(.cards[] | fromdate) - now | . / 86400] | min > 898 and max <= 900' cs ring record
approved member certificate dee --output dee.pem
approved member certificate amber --share main --output share.pem
must openssl verify -CAfile "$work/swa.pem" dee.pem share.pem
says 0 'main.*add.*mult' sh -c "openssl x509 -in share.pem -noout -text -certopt ext_parse | grep UTF8STRING | xargs"
