# shellcheck shell=bash disable=SC2154
# The service gets a token as an engine, a syslog collector and directories for logon. After its restart it needs t devices to unseal.
begin_as_demo
echo 'the PIN of the service' >"$nodes/service/hsm.pin"
new_token service "$(cat "$nodes/service/hsm.pin")"
collector=$(free_address)
# shellcheck source=deploy/acceptance/library/directories.sh
. "$root/deploy/acceptance/library/directories.sh"
start_directories "$work/directories" 3>&-
remember "directory_password=$directory_password"
cat >>"$nodes/service/node.conf" <<END
service.logon { $(directories_settings) }
service.keys.engines = [ { name = hsm, kind = pkcs11, library = "$softhsm", token = service, pin-file = hsm.pin } ]
service.audit.syslog { host = 127.0.0.1, port = ${collector#*:}, tls = false }
END

stop_nodes amber
own_process service
stop_and_start_nodes service
eventually health '.state == "sealed" and .policy == 2'
operate unseal
eventually health '.state == "unsealing" and .request != "" and (.reason | test("amber"))'
refused 503 sealed /v1/do -H @local:demo --data @call.json
start_nodes amber
eventually health .ready
opens local:demo "$work/first.jwe"

# engine FILTER: it holds for the token.
engine() { answers 200 /v1/admin/engines --config "$work/operator.conf" && jq -er ".. | objects | select(.name == \"hsm\") | $1" body; }
must engine '.uses == 0'
must cs service engine add hsm --kind pkcs11 --fingerprint "$(engine .fingerprint)" --yes
token_has_worked() { encrypts local:demo new.jwe && opens local:demo new.jwe && engine '.uses > 0'; }
eventually token_has_worked

# Entries have waited in the log while the collector was away.
node -e 'const [file, port] = process.argv.slice(1);
  require("node:net").createServer((peer) => peer.on("data", (data) => require("node:fs").appendFileSync(file, data))).listen(port, "127.0.0.1")' \
  "$PWD/syslog" "${collector#*:}" &
eventually grep -aq '<[0-9]*>1 .* service .*"caller":"local:demo"' syslog
kill $!
