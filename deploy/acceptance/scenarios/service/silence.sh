# shellcheck shell=bash disable=SC2154
# The service seals itself when its heartbeats stop. Its audit log verifies, and its files hold no password, token, key or data.
# The ring has witnessed that log, so the service halts when its end is cut off.
segment=$(newest "$nodes"/service/log/log-*.jsonl)
cp "$segment" shorter
begin_as_demo
stop_nodes pulse-1
eventually health '.state == "sealed" and (.reason | test("heartbeats"))'
refused 503 sealed /v1/do -H @local:demo --data @call.json
says 1 'crypto service service: sealed.*heartbeats' cs doctor
eventually json 'any(.parties[]; .name == "service" and .state == "sealed")' cs status

says 0 '"caller":"radius:archive"' entries service
for secret in "$directory_password" "$(cut -d' ' -f3 "$work/token")" "$(jq -r .k "$work/exported.jwk")" 'Invoice 17'; do
  ! grep -rqF -- "$secret" "$nodes/service" || fail "the service's directory holds a secret in clear"
done
must cs audit verify "$nodes/service"

witness=$(pg_sql 'SELECT coordinator FROM countersign_lease')
is_witnessed() {
  entries "$witness" | grep '"kind":"witness"' |
    jq -se --argjson kept "$(wc -l <shorter)" 'any(.body.node == "service" and .body.n > $kept)'
}
eventually is_witnessed
eventually grep -rq '"kind":"witness".*"node":"service"' "$nodes/amber/log"
kill_nodes service
cp shorter "$segment"
says 6 'truncated or rolled back' cs audit verify "$nodes/service" --witness "$nodes/$witness"
says 65 'node accept-rollback' timeout "$limit" "$countersign" node run --conf "$nodes/service/node.conf"
must cs node accept-rollback service --reason 'disk failed' --yes
says 0 node-rollback-accepted entries service
stop_ring
