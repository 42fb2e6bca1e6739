# shellcheck shell=bash disable=SC2034,SC2154
# A 2-of-2 ring with an imported key, three coordinators on PostgreSQL and a crypto service. Applications call the service, terminals
# fetch a licensed release, a second domain shares the database, its services are revoked or lost, and coordinators fail.
# Last, the service loses its heartbeats.
steps=(ring calls keys engines logon releases shared-store lost failover silence)
ring=$COUNTERSIGN_HOME/rings/local
invoices=(--from billing --to archive --type invoice)

url_of() { echo "https://$(address "$1" | tr ' ' :)"; }
# http PATH OPTION...: calls the service $node. Prints the status, and leaves the answer in the file 'body'.
http() {
  local at=${node:-service}
  curl -sS --max-time "$limit" --cacert "$nodes/$at/service/tls.pem" -o body -w '%{http_code}' "${@:2}" "$(url_of "$at")$1"
}
# answers STATUS PATH OPTION...
answers() {
  local got
  got=$(http "${@:2}") || true
  [[ $got == "$1" ]] || fail "$2: status $got, want $1: $(head -c 400 body)"
}
shows() { jq -e "$1" body >/dev/null || fail "not $1: $(head -c 400 body)"; }
# refused STATUS CODE PATH OPTION...
refused() { answers "$1" "${@:3}" && shows ".code == \"$2\""; }
health() { http /v1/health >/dev/null && jq -e "$1" body; }
operate() { answers 200 "/v1/admin/$1" --config "$work/operator.conf" --data "${2:-}"; }
# logon NAME PASSWORD [STATUS]: leaves the token's header in the file NAME.
logon() {
  jq -n --arg name "$1" --arg password "$2" '{$name, $password}' >credentials
  answers "${3:-200}" /v1/logon --data @credentials
  jq -r '"Authorization: Bearer \(.token)"' body >"$1"
}
# Logs local:demo on, and writes the file 'invoice' and a call that encrypts it.
begin_as_demo() {
  logon local:demo "$(cat "$ring/client/service.password")"
  echo 'Invoice 17: 1200 EUR' >invoice
  jq -n --arg data "$(base64 -w0 invoice)" '{op: "encrypt", from: "billing", to: "archive", type: "invoice", $data}' >call.json
}
# call CALLER OP FROM TO TYPE FILE [STATUS]
call() { answers "${7:-200}" "/v1/do?op=$2&from=$3&to=$4&type=$5&wait=60" -H "@$1" --data-binary "@$6"; }
# encrypts CALLER OUTPUT, opens CALLER FILE
encrypts() { call "$1" encrypt billing archive invoice invoice && mv body "$2"; }
opens() { call "$1" decrypt billing archive invoice "$2" && must cmp body invoice; }
# header FILE FIELD
header() { cut -d. -f1 "$1" | jose b64 dec -i - | jq -r ".$2"; }
# next_policy SED_OPTION...: the ring approves the last policy with these edits, and with this command's input at its end.
next_policy() {
  local serial=$(($(next policy) + 1))
  sed -e "s/^serial = .*/serial = $serial/" "$@" "$work/policy.conf" - >next.conf
  must cs service policy next.conf --yes
  mv next.conf "$work/policy.conf"
  eventually health ".ready and .policy == $serial"
}
