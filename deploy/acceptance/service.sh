#!/usr/bin/env bash
# The crypto service between processes: curl calls it, jose checks its outputs, and slapd and FreeRADIUS check the passwords.
# Needs curl, jq, jose, slapd, ldap-utils and freeradius.
# shellcheck source=deploy/acceptance/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=deploy/acceptance/directories.sh
. "$root/deploy/acceptance/directories.sh"
undo() { stop_directories; }
ring=$COUNTERSIGN_HOME/rings/local
cd "$work"

cs() { "$countersign" "$@" >cs.out 2>&1 </dev/null || fail "countersign $*: $(cat cs.out)"; }
# http PATH OPTION...: prints the status, and leaves the answer in the file "body".
http() { curl -sS --noproxy '*' --max-time 120 --cacert "$nodes/service/service/tls.pem" -o body -w '%{http_code}' "${@:2}" "$url$1"; }
# answers STATUS PATH OPTION...
answers() {
  local got
  got=$(http "${@:2}") || true
  [[ $got == "$1" ]] || fail "$2: status $got, want $1: $(head -c 400 body)"
}
refused() { answers "$1" "${@:3}" && shows ".code == \"$2\""; }
shows() { jq -e "$1" body >/dev/null || fail "not $1: $(head -c 400 body)"; }
health() { http /v1/health >/dev/null && jq -e "$1" body; }
operate() { answers 200 "/v1/admin/$1" --config operator.conf --data "${2:-}"; }
# logon NAME PASSWORD STATUS: leaves the token's header in the file NAME.
logon() {
  jq -n --arg name "$1" --arg password "$2" '{$name, $password}' >credentials
  answers "${3:-200}" /v1/logon --data @credentials
  jq -r '"Authorization: Bearer \(.token)"' body >"$1"
}
# call CALLER OP FROM TO TYPE FILE [STATUS]
call() { answers "${7:-200}" "/v1/do?op=$2&from=$3&to=$4&type=$5&wait=60" -H "@$1" --data-binary "@$6"; }
opens() {
  call "$1" decrypt billing archive invoice "$2"
  cmp -s body invoice || fail "$2 does not open"
}
header() { cut -d. -f1 "$1" | jose b64 dec -i - | jq -r ".$2"; }
# jose_verifies JWS OPTION...: with the published key that the JWS names.
jose_verifies() {
  answers 200 /v1/keys -H @local:demo
  jq --arg kid "$(header "$1" kid)" '.keys[] | select(.kid == $kid)' body >key.jwk
  jose jws ver -i "$1" -k key.jwk "${@:2}" || fail "jose does not verify $1"
}

cs up --service --bits 2048 --devices 3 --threshold 2 --heartbeat-sources 1 --disarm-after 20s --wait 300
url=https://$(address service | tr ' ' :)
printf 'cert-type = P12\ncert = "%s"\npass = "%s"\n' "$ring/client/keys/tls.p12" "$(cat "$ring/client/keys/tls.passphrase")" >operator.conf
until_true 60 health .ready
say "up --service starts a service, and the ring unseals it"

echo "Invoice 17: 1200 EUR" >invoice
logon local:demo "$(cat "$ring/client/service.password")"
jq -n --arg data "$(base64 -w0 invoice)" '{op: "encrypt", from: "billing", to: "archive", type: "invoice", $data}' >call.json
answers 200 /v1/do -H @local:demo --data @call.json
jq -r .data body | base64 -d >first.jwe
opens local:demo first.jwe
refused 401 no-token /v1/do --data @call.json
refused 400 bad-request /v1/do -H @local:demo --data "$(jq '.key = "invoices"' call.json)"
refused 403 denied /v1/do -H @local:demo --data "$(jq '.from = "archive" | .to = "billing"' call.json)"
head -c 5000000 /dev/urandom >backup
call local:demo encrypt billing archive backup backup
mv body backup.enc
call local:demo decrypt billing archive backup backup.enc
cmp -s body backup || fail "the large file does not open"
head -c 4000000 backup.enc >backup.cut
call local:demo decrypt billing archive backup backup.cut 422
shows '.code == "decryption-failed"'
say "curl encrypts and decrypts; a named key, the wrong direction and a cut stream are refused"

answers 200 /v1/do -H @local:demo --data "$(jq '.op = "sign"' call.json)"
jq -r .data body | base64 -d >data.jws
jose_verifies data.jws -O payload
cmp -s payload invoice || fail "data.jws signs other data"
call local:demo sign pipeline customers artifact invoice
mv body ring.jws
jose_verifies ring.jws -I invoice
if jose jws ver -i ring.jws -k key.jwk -I call.json 2>/dev/null; then fail "jose accepts other data"; fi
say "jose verifies the signatures of a data key ($(header data.jws alg)) and of a ring key ($(header ring.jws alg))"

operate rotate '{"label": "invoices"}'
call local:demo encrypt billing archive invoice invoice
mv body rotated.jwe
[[ $(header rotated.jwe kid) != "$(header first.jwe kid)" ]] || fail "the rotation changed no key"
cp "$ring/policy.conf" first.conf
sed -e 's/^serial = 1/serial = 2/' \
  -e 's/^\( *invoices *\){ mechanism = A256GCM }/\1{ mechanism = A256CBC-HS512, former-mechanisms = [A256GCM], exportable = true }/' \
  -e 's/"local:billing"/"group:ldap:senders"/; s/"local:archive"/"radius:archive"/' first.conf >second.conf
cs admin policy second.conf --yes
until_true 60 health '.policy == 2'
call local:demo encrypt billing archive invoice invoice
mv body changed.jwe
[[ $(header changed.jwe enc) == A256CBC-HS512 ]] || fail "the mechanism is still $(header changed.jwe enc)"
for output in first rotated changed; do opens local:demo $output.jwe; done
say "the same call opens old data after a rotation and a change of mechanism"

"$countersign" admin policy first.conf --yes >cs.out 2>&1 && fail "an older policy was accepted"
grep -q serial cs.out || fail "the refusal does not name the serial: $(cat cs.out)"
cp first.conf "$nodes/service/service/policy.conf"
say "an older policy is refused"

jose jwk gen -i '{"kty": "EC", "crv": "P-256"}' -o recipient.jwk
jose jwk pub -i recipient.jwk -o recipient.pub.jwk
export_call='{"label": "invoices", "version": 3, "recipient": ""}'
refused 403 denied /v1/admin/export --config operator.conf --data "$export_call"
cs admin export-key invoices 3 --to recipient.pub.jwk --yes
exported() { [[ $(http /v1/admin/export --config operator.conf --data "$export_call") == 200 ]]; }
until_true 60 exported
jq -j .jwe body | jose jwe dec -i - -k recipient.jwk -O exported.jwk || fail "jose does not open the export"
jose jwe dec -i changed.jwe -k exported.jwk | cmp -s - invoice || fail "jose does not decrypt with the exported key"
say "jose decrypts an output with a key that the ring let out"

operate quiesce
until_true 30 health '.state == "stopped"'
refused 503 stopped /v1/do -H @local:demo --data @call.json
operate start

start_directories "$work/directories"
printf 'service.logon {\n%s\n}\n' "$(directories_settings)" >>"$nodes/service/node.conf"
for node in amber cobalt service; do cs node kill $node; done
cs node start service
until_true 120 health '.state == "sealed" and .policy == 2'
operate unseal
until_true 60 health '.state == "unsealing" and .request != "" and (.reason | test("amber|cobalt"))'
say "restarted with one device: $(jq -r .reason body)"
refused 503 sealed /v1/do -H @local:demo --data @call.json
cs node start amber
until_true 120 health .ready
opens local:demo first.jwe
say "with two devices it unseals, under the newer policy, and old data opens"

logon ldap:billing "" 401
logon 'ldap:*' "$directory_password" 401
logon radius:archive wrong 401
logon ldap:billing "$directory_password"
logon radius:archive "$directory_password"
call ldap:billing encrypt billing archive invoice invoice
mv body ldap.jwe
opens radius:archive ldap.jwe
call ldap:billing decrypt billing archive invoice ldap.jwe 403
answers 200 /v1/logoff -H @ldap:billing -X POST
call ldap:billing encrypt billing archive invoice invoice 401
say "curl logs on against slapd and FreeRADIUS; each caller has only its own direction"

answers 200 /v1/openapi.json
answers 200 /v1/metrics
grep -q '^countersign_service_calls_total{op="decrypt",outcome="denied"} 1' body || fail "the metrics: $(cat body)"
cs node kill "$(basename "$(dirname "$(grep -l '^role = heartbeat' "$nodes"/*/node.conf)")")"
until_true 60 health '.state == "sealed" and (.reason | test("heartbeats"))'
refused 503 sealed /v1/do -H @radius:archive --data @call.json
say "it seals itself when its heartbeats stop"

grep -rq '"caller":"radius:archive"' "$nodes/service/log" || fail "the audit log lacks a call"
for secret in "$directory_password" "$(cut -d' ' -f3 radius:archive)" "$(jq -r .k exported.jwk)" "Invoice 17"; do
  if grep -rqF -- "$secret" "$nodes/service"; then fail "the service's directory holds a secret in clear"; fi
done
cs audit verify "$nodes/service"
say "its audit log verifies, and its files hold no password, token, key or data"
