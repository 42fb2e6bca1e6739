#!/usr/bin/env bash
# The crypto service through its commands: a first call, local users, two services on one PostgreSQL, and a revocation.
# Needs curl, jq and PostgreSQL.
# shellcheck source=deploy/acceptance/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=deploy/acceptance/postgres.sh
. "$root/deploy/acceptance/postgres.sh"
ring=$COUNTERSIGN_HOME/rings/local
cd "$work"

# ends STATUS ARGUMENT...: runs countersign, and leaves its output in cs.out.
ends() {
  local got=0
  "$countersign" "${@:2}" >cs.out 2>&1 </dev/null || got=$?
  [[ $got == "$1" ]] || fail "countersign ${*:2}: exit $got, want $1: $(cat cs.out)"
}
cs() { ends 0 "$@"; }
said() { grep -q -- "$1" cs.out || fail "the output lacks '$1': $(cat cs.out)"; }
same() { cmp -s "$1" "$2" || fail "$1 differs from $2"; }
url() { echo "https://$(address "$1" | tr ' ' :)"; }
# api NODE PATH OPTION...
api() { curl -sS --noproxy '*' --max-time 60 --cacert "$nodes/$1/service/tls.pem" "${@:3}" "$(url "$1")$2"; }
health() { api "$1" /v1/health | jq -e "$2"; }
# call NODE OPERATION FILE
call() { api "$1" "/v1/do?op=$2&from=billing&to=archive&type=invoice" -H @token --data-binary "@$3"; }
kid() { cut -d. -f1 "$1" | jq -Rr 'gsub("-"; "+") | gsub("_"; "/") | @base64d | fromjson.kid'; }
invoices=(--from billing --to archive --type invoice)
artifacts=(--from pipeline --to customers --type artifact)

cs up --service --bits 2048 --devices 2 --threshold 2 --heartbeat-sources 0 --wait 300
echo "Invoice 17: 1200 EUR" >FILE
read -ra printed < <(grep '^ *countersign do ' cs.out)
cs "${printed[@]:1}"
cs "do" decrypt "${invoices[@]}" FILE.enc -o FILE.again
same FILE.again FILE
say "the command that up --service prints encrypts a file, which opens again"

cs "do" sign "${artifacts[@]}" FILE
cs "do" verify "${artifacts[@]}" FILE
say "do gets a signature of the ring, and verifies it"

head -c 18 /dev/urandom | base64 >billing.password
chmod 600 billing.password
billing=(--user local:billing --password-file billing.password)
cs service user add billing --group senders --password-file billing.password
cs service user list
said '^local:billing  senders$'
cs "do" encrypt "${invoices[@]}" "${billing[@]}" FILE -o billing.enc
ends 3 "do" decrypt "${invoices[@]}" "${billing[@]}" billing.enc
said policy
cs service user remove billing --yes
ends 3 "do" encrypt "${invoices[@]}" "${billing[@]}" FILE -o removed.enc
said 'password is wrong'
say "a new local user may encrypt but not decrypt, and cannot log on once removed"

cs admin add-node crypto-1 crypto-2 --local --role service --domain shared --key main \
  --database-url "$db_url" --database-password-file "$db_password" --yes
requester=$(grep -o -m1 '"ring:[^"]*"' "$ring/policy.conf")
sed -e 's/^domain = main/domain = shared/' -e "s/\"local:archive\"/$requester/" "$ring/policy.conf" >shared.conf
cs admin policy shared.conf --yes
for node in crypto-1 crypto-2; do
  until_true 90 health $node '.policy == 1'
  cs service unseal --node $node --wait 60
done
say "two services of a second domain unseal on one PostgreSQL"

cs service user add demo --config "$nodes/crypto-1/node.conf" --password-file billing.password
jq -R '{name: "local:demo", password: .}' billing.password | api crypto-1 /v1/logon --data @- |
  jq -r '"Authorization: Bearer \(.token)"' >token
call crypto-1 encrypt FILE >first.jwe
call crypto-2 decrypt first.jwe >first
same first FILE
call crypto-2 decrypt FILE.enc | jq -e '.code == "decryption-failed"' >/dev/null || fail "another domain's data was not refused"
api service "/v1/do?op=encrypt&from=billing&to=archive&type=invoice" -H @token --data-binary @FILE |
  jq -e '.code == "token-invalid"' >/dev/null || fail "another domain's token was not refused"
say "a token and a ciphertext of one work at the other, and not across domains"

cs service rotate invoices --node crypto-1
rotated() {
  call crypto-1 encrypt FILE >one.jwe
  call crypto-2 encrypt FILE >two.jwe
  [[ $(kid one.jwe) == invoices:2-* && $(kid two.jwe) == "$(kid one.jwe)" ]]
}
until_true 20 rotated
call crypto-1 decrypt two.jwe >second
same second FILE
say "after a rotation at one, both encrypt under $(kid two.jwe)"

cs admin revoke crypto-1 --yes
until_true 30 health crypto-1 '.state == "sealed" and (.reason | test("revoked"))'
cat "$nodes"/crypto-[12]/service/tls.pem >both.pem
cs "do" decrypt "${invoices[@]}" first.jwe -o certified --service "$(url crypto-1),$(url crypto-2)" --trust both.pem \
  --certificate "$ring/client/keys/tls.p12" --password-file "$ring/client/keys/tls.passphrase"
same certified FILE
say "a revoked service seals itself, and a caller with a certificate opens old data at the other"
