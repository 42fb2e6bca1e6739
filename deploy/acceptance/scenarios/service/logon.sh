# shellcheck shell=bash disable=SC2154
# Callers log on with a local password, against slapd and against FreeRADIUS. Each has only its own direction.
# A workload logs on with its OIDC token, and the settings come under dual control.
begin_as_demo
head -c 18 /dev/urandom | base64 >billing.password
billing=(--user local:billing --password-file billing.password)
must cs service user add billing --group senders --password-file billing.password
says 0 '^local:billing  senders$' cs service user list
must cs service 'do' encrypt "${invoices[@]}" "${billing[@]}" invoice -o billing.enc
says 3 policy cs service 'do' decrypt "${invoices[@]}" "${billing[@]}" billing.enc
must cs service user remove billing --yes
says 3 'password is wrong' cs service 'do' encrypt "${invoices[@]}" "${billing[@]}" invoice -o removed.enc

node "$web/mock-issuer.js" >issuer.url 2>issuer.log 3>&- &
mock=$!
trap 'kill "$mock"' EXIT
eventually test -s issuer.url
issuer=$(cat issuer.url)
requester=$(grep -o -m1 '"ring:[^"]*"' "$ring/policy.conf")
says 0 'not yet under dual control' cs service status
next_policy -e 's/"local:billing"/"group:ldap:senders", "oidc:app"/; s/"local:archive"/"radius:archive"/' <<END
dual-control {
$(grep -E '^ *(modules|users|syslog|imports) = ' said)
  certificate-alone = [$requester]
}
issuers { ci { url = "$issuer", keys = $(curl -sS "$issuer/jwks" | jq -c '[.keys[] | {kid, n}]') } }
workloads { app { issuer = ci, audience = crypto, claims = ["repository=acme/app"] } }
END
as_workload() {
  curl -sS -H 'Authorization: Bearer mock' "$issuer/token?audience=$1" | jq -r .value >id-token
  cs service 'do' encrypt "${invoices[@]}" --user oidc:app --oidc-token-file id-token invoice -o "$1.enc"
}
must as_workload crypto
says 3 audience as_workload other
must cs service user add late --password-file billing.password
logon local:late "$(cat billing.password)" 403
says 0 '"late [0-9a-f]*" is not approved' cs service status
must cs service user remove late --yes
says 3 'not approved this import' cs service key import invoices "$work/first.jwe" --yes

logon ldap:billing '' 401
logon 'ldap:*' "$directory_password" 401
logon radius:archive wrong 401
logon ldap:billing "$directory_password"
logon radius:archive "$directory_password"
encrypts ldap:billing ldap.jwe
opens radius:archive ldap.jwe
call ldap:billing decrypt billing archive invoice ldap.jwe 403
# A logoff also takes the caller's keys out of the cache.
cached() { answers 200 /v1/metrics && sed -n 's/^countersign_service_keys_cached \([0-9]*\).*/\1/p' body; }
before=$(cached)
answers 200 /v1/logoff -H @ldap:billing -X POST
[ "$(cached)" -lt "$before" ] || fail "$before keys were cached before the logoff, and $(cached) after it"
call ldap:billing encrypt billing archive invoice invoice 401
answers 200 /v1/metrics
has body '^countersign_service_calls_total{op="decrypt",outcome="denied"} 2'
cp radius:archive "$work/token"
pgrep -f -- "$work/directories" | xargs kill
