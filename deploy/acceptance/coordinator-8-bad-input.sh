#!/usr/bin/env bash
# Issue 5, bad input: connections that say nothing, bodies that trickle, and programs with an access token; an honest client notices little.
# FULL=1 opens 10,000.
. "$(dirname "$0")/lib.sh"

silent=2000
[ "${FULL:-}" = 1 ] && silent=10000 && ulimit -n 20000
ring="$COUNTERSIGN_HOME/rings/local"
expect 0 "$countersign" ring create --machines --devices 2 --threshold 2 --bits 2048 --heartbeat-sources 0 >/dev/null 2>&1
sed -i 's/journal = journal/journal = journal, tokens = on/' "$nodes/coordinator/node.conf"
expect 0 "$countersign" up
ring_java io.countersign.deploy.drill.BadCallers "$ring" "$silent" 40 || fail "an honest client noticed too much"

# A program that has nothing but a token and the coordinator's certificate.
expect 0 "$countersign" member token create monitor --output "$work/monitor.token" >/dev/null 2>"$work/talk"
"$countersign" member token certificates >"$work/coordinators.pem"
port=$(sed -n 's/^ *api { host = "127.0.0.1", port = \([0-9]*\) }.*/\1/p' "$nodes/coordinator/node.conf")
ask() { curl -s --cacert "$work/coordinators.pem" --connect-to "coordinator:$port:127.0.0.1:$port" -H "Authorization: Bearer $1" "https://coordinator:$port/v1/$2"; }
ask "$(cat "$work/monitor.token")" metrics >"$work/metrics"
grep -q '^countersign_node_log_head_seconds{' "$work/metrics" || fail "no metrics: $(head -c 300 "$work/metrics")"
say "a token reads metrics: $(grep -c . "$work/metrics") lines; $(grep '^countersign_node_last_answer_seconds' "$work/metrics" | head -1)"
expect 0 "$countersign" member token end monitor
ask "$(cat "$work/monitor.token")" metrics | grep -q bad-token || fail "an ended token counts"
ask "" metrics | grep -q 'bad-token\|not-a-requester' || fail "nobody's call was answered"
say "and counts no more once it is ended"
