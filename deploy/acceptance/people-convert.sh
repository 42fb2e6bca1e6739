#!/usr/bin/env bash
# A ring of the released build becomes a ring of three people, who then approve a signature, a change and a certificate.
# RELEASED is a checkout of the release.
# shellcheck source=deploy/acceptance/lib.sh
. "$(dirname "$0")/lib.sh"
released=${RELEASED:?name a checkout of the release}/deploy/bin/countersign
cd "$work"
umask 077

expect 0 "$released" up --bits 2048 --devices 3 --threshold 2 2>/dev/null
expect 0 "$released" down
expect 0 "$countersign" up 2>/dev/null

echo "a long enough PIN" >pin
for name in una vic wen yara; do
  expect 0 "$countersign" card new $name --card $name.card --pin-file pin --output $name.enrol >/dev/null 2>&1
done
sed '/^ey/s/^\(.\{30\}\)./\1_/' una.enrol | head -c 600 >damaged.enrol
"$countersign" admin add-agent damaged.enrol --device all --accept-enrolments && fail "a damaged enrolment was accepted"
expect 1 "$countersign" admin add-agent una.enrol --device all --non-interactive
expect 3 "$countersign" admin add-agent una.enrol --device all --revoke-machines --accept-enrolments
expect 0 "$countersign" admin add-agent una.enrol vic.enrol wen.enrol --device all --revoke-machines --accept-enrolments
expect 0 "$countersign" connection --output team.connection

# waiting COMMAND...: the command must wait for approval; prints its request id.
waiting() {
  expect 4 "$countersign" "$@" --wait 1 --format json >result.json
  grep -o '"\(request\|id\)" *: *"[0-9a-f]\{64\}"' result.json | grep -om1 '[0-9a-f]\{64\}' | sed -n 1p
}
# approved NAME NAME COMMAND...: it waits, two people approve, and it finishes when run again.
approved() {
  local people="$1 $2" id name
  shift 2
  id=$(waiting "$@")
  for name in $people; do
    expect 0 "$countersign" approve "$id" --card "$name.card" --pin-file pin --connection team.connection --yes >/dev/null
  done
  expect 0 "$countersign" "$@" --wait 60
}

echo "a release" >file
approved una vic sign file
"$countersign" key public main >main.pem
openssl dgst -sha256 -verify main.pem -signature file.sig file || fail "the signature"

first=$(waiting admin key-settings main --veto --no-chained)
[ "$first" = "$(waiting admin key-settings main --veto --no-chained)" ] || fail "a repeated command made another request"
approved una vic admin add-agent yara.enrol --device all --revoke wen --accept-enrolments --replace-pending
approved una yara admin certificate yara --output yara.pem
openssl verify -CAfile "$(find "$COUNTERSIGN_HOME" -name swa.pem | sed -n 1p)" yara.pem || fail "the certificate"
approved vic yara admin renew amber
"$countersign" admin members
say "converted: three people approved a signature, a change and a certificate"
