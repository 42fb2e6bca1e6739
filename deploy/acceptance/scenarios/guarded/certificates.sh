# shellcheck shell=bash disable=SC2154
# TLS certificates are renewed and parties revoked while the ring signs. Who is revoked is refused, also after restarts.
# A record that the admin key did not sign, or that would end the ring, changes nothing.
client=$COUNTERSIGN_HOME/rings/harbour/client
shown() { openssl s_client -connect "$(address "$1" | tr ' ' :)" -tls1_3 2>/dev/null | openssl x509 -noout -fingerprint -sha256; }
of_file() { openssl x509 -in "$1" -noout -fingerprint -sha256; }
shows_other() { [ "$(shown "$1")" != "$(of_file "$2")" ]; }
# connects FILE: calls the coordinator with that key. Who is refused hears an alert, and who is let in is waited for.
connects() { timeout 3 openssl s_client -connect "$(address coordinator | tr ' ' :)" -tls1_3 -cert "$1" -key "$1" -quiet; }
is_let_in() { says 124 '' connects "$1" && lacks said alert; }
is_refused() { soon 1 alert connects "$1"; }
# spread_is_at_most MILLISECONDS: so long after the first node, the last one obeyed the newest record.
spread_is_at_most() {
  cat "$nodes"/*/log/*.jsonl | jq -rs 'map(select(.kind == "node-record-taken")) | group_by(.body.sequence) | last[].at' |
    date -f - +%s%3N | jq -es "max - min <= $1"
}
has_ended_as_revoked() { grep -q "$1: ended with exit code 79" "$COUNTERSIGN_HOME/rings/harbour/run/supervisor.log"; }

tls_key cobalt old.pem
[ "$(shown cobalt)" = "$(of_file old.pem)" ] || fail "cobalt shows another certificate than its file has"
start_load
for name in cobalt dock coordinator pulse-1; do must cs ring renew $name; done
load_goes_on
eventually shows_other cobalt old.pem
is_let_in old.pem
must cs ring renew cobalt --stolen
is_refused old.pem
await_up cobalt

tls_key dolomite dolomite.pem
is_let_in dolomite.pem
must cs member revoke dolomite
is_refused dolomite.pem
load_goes_on
stop_load
must is dolomite revoked
[ -z "${FULL:-}" ] || must spread_is_at_most 1000
eventually has_ended_as_revoked dolomite

must cs member revoke cleo
signs
lacks said 'cleo approved'
must cs member revoke pulse-3
eventually has_ended_as_revoked pulse-3
says 3 '' cs member revoke nobody
says 3 'it leaves amber with 1 heartbeat sources' cs member revoke pulse-2
last=$(newest "$client"/records/*.jws)
sed 's/......$/AAAAAA/' "$last" >forged
says 6 '' cs ring take forged
must cs ring take "$last"

# A device whose records were rolled back does not start.
stop_nodes cobalt dock coordinator
mv "$nodes/cobalt/records" records
says 64 '' timeout "$limit" "$countersign" node run --conf "$nodes/cobalt/node.conf"
mv records "$nodes/cobalt/records"
no_own_process coordinator
start_nodes coordinator dock cobalt
await_up cobalt dan
signs
is_refused dolomite.pem
must is dolomite revoked
