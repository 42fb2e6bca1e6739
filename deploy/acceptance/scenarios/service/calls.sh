# shellcheck shell=bash disable=SC2154
# curl and 'do' call the service, and jose checks its outputs. A named key, the wrong direction and a cut stream are refused.
# jose_verifies JWS OPTION...: with the published key that the JWS names.
jose_verifies() {
  answers 200 /v1/keys -H @local:demo
  jq --arg kid "$(header "$1" kid)" '.keys[] | select(.kid == $kid)' body >key.jwk
  must jose jws ver -i "$1" -k key.jwk "${@:2}"
}

begin_as_demo
answers 200 /v1/do -H @local:demo --data @call.json
jq -r .data body | base64 -d >"$work/first.jwe"
opens local:demo "$work/first.jwe"
refused 401 no-token /v1/do --data @call.json
refused 400 bad-request /v1/do -H @local:demo --data "$(jq '.key = "invoices"' call.json)"
refused 400 bad-request /v1/do -H @local:demo --data "$(jq 'del(.data)' call.json)"
refused 403 denied /v1/do -H @local:demo --data "$(jq '.from = "archive" | .to = "billing"' call.json)"
head -c 5000000 /dev/urandom >backup
call local:demo encrypt billing archive backup backup
mv body backup.enc
call local:demo decrypt billing archive backup backup.enc
must cmp body backup
head -c 4000000 backup.enc >backup.cut
call local:demo decrypt billing archive backup backup.cut 422
shows '.code == "decryption-failed"'

answers 200 /v1/do -H @local:demo --data "$(jq '.op = "sign"' call.json)"
jq -r .data body | base64 -d >data.jws
jose_verifies data.jws -O payload
must cmp payload invoice
call local:demo sign pipeline customers artifact invoice
mv body ring.jws
jose_verifies ring.jws -I invoice
says 1 '' jose jws ver -i ring.jws -k key.jwk -I call.json

# The command that 'up --service' printed.
cp invoice FILE
read -ra printed <"$work/first-call"
must cs "${printed[@]:1}"
must cs service 'do' decrypt "${invoices[@]}" FILE.enc -o FILE.again
must cmp FILE.again FILE
for op in sign verify; do must cs service 'do' $op --from pipeline --to customers --type artifact FILE; done

# A context survives a rewrap, a batch names its bad item, and a data key opens again.
jq '[{data, context: ("row-1", "row-2" | @base64)}]' call.json >rows
must cs service 'do' encrypt "${invoices[@]}" --batch rows
jq '{op: "rewrap", from: "billing", to: "archive", type: "invoice", items: .}' rows.enc >rewrap.json
refused 422 decryption-failed /v1/do -H @local:demo --data "$(jq '.items[1].context = .items[0].context' rewrap.json)"
shows '.detail | startswith("items[1]")'
answers 200 /v1/do -H @local:demo --data @rewrap.json
jq -r '.items[1].data' body | base64 -d >row.jwe
call local:demo decrypt billing archive invoice row.jwe 422
must cs service 'do' decrypt "${invoices[@]}" --context row-2 row.jwe -o row
must cmp row invoice
must cs service 'do' data-key --from billing --to archive --type backup -o data.key
call local:demo decrypt billing archive backup data.key.enc
must cmp body data.key

operate quiesce
eventually health '.state == "stopped"'
refused 503 stopped /v1/do -H @local:demo --data @call.json
operate start
answers 200 /v1/openapi.json
node_packages "$web"
ln -s "$web/node_modules" .
cp body openapi.json
cp "$web"/{generated-client.js,package.json} .
must node_modules/.bin/openapi-typescript openapi.json --output api.d.ts
must node_modules/.bin/tsc --allowJs --checkJs --strict --noEmit --skipLibCheck --target es2023 --module preserve generated-client.js
NODE_EXTRA_CA_CERTS=$nodes/service/service/tls.pem must node -e 'import("./generated-client.js").then((app) => app.run(...process.argv.slice(1)))' \
  "$(url_of service)" "$(cat "$ring/client/service.password")"
