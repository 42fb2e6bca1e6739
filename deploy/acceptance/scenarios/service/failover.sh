# shellcheck shell=bash disable=SC2154
# Coordinators are killed under load, and no request is lost or signed twice. The service follows the coordinator that takes over.
# One of three refuses to serve, and goes on by itself when a second is back. So does the service, which cannot confirm its policy meanwhile.
kills=3
[ -z "${FULL:-}" ] || kills=200
must cs lab drill coordinators --kills $kills --seed "$seed"
says 0 '^1$' pg_sql "SELECT max(signatures) FROM
  (SELECT count(*) AS signatures FROM event_journal WHERE event_ser_manifest LIKE 'signed/%' GROUP BY persistence_id) AS requests"

serving() { pg_sql 'SELECT coordinator FROM countersign_lease'; }
eventually can_fail_over coordinator-{1,2,3}
first=$(serving)
kill_nodes "$first"
signs
begin_as_demo
next_policy
call local:demo sign pipeline customers artifact invoice

second=$(serving)
kill_nodes "$second"
# The last one takes over if it has not yet missed the second, and then serves until it has been alone for 25 seconds.
last_coordinator=$(printf '%s\n' coordinator-{1,2,3} | grep -vx -e "$first" -e "$second")
soon 0 'sees 1 of 3' role_of "$last_coordinator"
waiting=$(document)
soon '[1-9]' '1 of 3 coordinators' cs sign "$waiting" --wait 1
absent "$waiting.sig"
cp "$nodes/service/node.conf" before.conf
echo 'service.policy.confirm-within = 5s' >>"$nodes/service/node.conf"
eventually health '(.ready | not) and (.reason | test("confirmed its policy"))'
refused 503 no-policy /v1/do -H @local:demo --data @call.json
start_nodes "$second"
eventually health .ready
cp before.conf "$nodes/service/node.conf"
eventually cs sign "$waiting" --wait 10
verifies "$waiting"
