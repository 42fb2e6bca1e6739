#!/usr/bin/env bash
# A job signs through Debian's squid, with a service account's token from a Kubernetes API server. There is no kubelet, and no pod.
# Needs root and '.ci/install --all'.
[ "${1:-}" = --inside ] || exec unshare --net --mount bash "$0" --inside
# shellcheck source=deploy/acceptance/scenarios/library.sh
. "$(dirname "$0")/../scenarios/library.sh"
ip link set lo up
mount -t tmpfs tmpfs /dev/shm # Squid names its shared memory alike in every run.
programs=$root/target/kubernetes/bin
issuer=https://localhost:6443
servers=()

# kubernetes PATH [JSON]: calls the API server as its administrator.
kubernetes() {
  curl -sS --fail --cacert tls.crt -H 'Authorization: Bearer administrator' -H 'Content-Type: application/json' ${2:+--data "$2"} "$issuer$1"
}
start_kubernetes() {
  [ -x "$programs/kube-apiserver" ] || fail "there is no API server: run '.ci/install --all'"
  must openssl genrsa -out accounts.key 2048
  must openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=localhost -addext subjectAltName=DNS:localhost -keyout tls.key -out tls.crt
  echo administrator,administrator,1,system:masters >users.csv
  "$programs/etcd" --data-dir "$work/etcd" >etcd.log 2>&1 3>&- &
  servers+=($!)
  "$programs/kube-apiserver" --etcd-servers http://127.0.0.1:2379 --bind-address 127.0.0.1 --advertise-address 127.0.0.1 --endpoint-reconciler-type none \
    --tls-cert-file "$PWD/tls.crt" --tls-private-key-file tls.key --token-auth-file users.csv --authorization-mode RBAC \
    --service-cluster-ip-range 10.96.0.0/24 --service-account-issuer $issuer \
    --service-account-key-file accounts.key --service-account-signing-key-file accounts.key >kubernetes.log 2>&1 3>&- &
  servers+=($!)
  eventually kubernetes /api/v1/namespaces '{"metadata": {"name": "site"}}'
  eventually kubernetes /openid/v1/jwks
  cp said issuer.jwks
}

make_ring() {
  must cs up --machines --one-process --devices 2 --threshold 2 --bits 2048 --heartbeat-sources 0 --wait 600
  keep_public_key
  must cs member add-requester pods --key main --no-oidc-bind-key --oidc-issuer $issuer --oidc-keys issuer.jwks --oidc-pinned-by-hand \
    --oidc-claim /kubernetes.io/namespace=site --oidc-claim /kubernetes.io/serviceaccount/name=builder --yes --wait "$limit"
  # Only the proxy knows this name, so the job cannot go around it.
  api=ring.test:$(sed -n 's/^ *api { host = "127.0.0.1", port = \([0-9]*\) }.*/\1/p' "$nodes/coordinator/node.conf")
  must cs member connection --proxy "$api" --output job.connection
}

issue_tokens() {
  local account accounts=/api/v1/namespaces/site/serviceaccounts
  for account in builder other; do
    must kubernetes $accounts "{\"metadata\": {\"name\": \"$account\"}}"
    must kubernetes $accounts/$account/token "{\"spec\": {\"audiences\": [\"countersign:$(fingerprint amber)\"]}}"
    jq -r .status.token said >$account.token
  done
}

# Squid gives up root, so its user must reach its files.
start_squid() {
  local folder=$work/squid
  chmod a+x "$work"
  mkdir "$folder"
  echo '127.0.0.1 ring.test' >"$folder/hosts"
  echo "ci:$(openssl passwd -apr1 secret)" >"$folder/users"
  cat >"$folder/squid.conf" <<END
http_port 127.0.0.1:3128
visible_hostname localhost
hosts_file $folder/hosts
dns_nameservers 127.0.0.1
pinger_enable off
pid_filename none
shutdown_lifetime 0 seconds
cache_log $folder/cache.log
access_log stdio:$folder/access.log
auth_param basic program /usr/lib/squid/basic_ncsa_auth $folder/users
acl known proxy_auth REQUIRED
http_access allow known
END
  chown -R proxy "$folder"
  /usr/sbin/squid -N -f "$folder/squid.conf" >squid.log 2>&1 3>&- &
  servers+=($!)
  eventually grep -q 'Accepting HTTP' "$folder/cache.log"
}

# job ACCOUNT PASSWORD: signs $file on a machine without a requester.
job() {
  COUNTERSIGN_HOME=$work/job no_proxy='' https_proxy=http://ci:$2@127.0.0.1:3128 \
    "$countersign" sign "$file" --connection job.connection --oidc-token-file "$1.token" --wait "$limit"
}
only_the_right_job_signs() {
  file=$(document)
  says 2 'proxy.*127.0.0.1:3128' job builder wrong
  says 3 '' job other secret
  absent "$file.sig"
  must job builder secret
  verifies "$file"
  eventually grep -q "TCP_TUNNEL/200 .* CONNECT $api ci " "$work/squid/access.log"
}

# The ring cannot ask this issuer, and was told so.
the_ring_is_good() { eventually json 'all(.findings[]; .state == "advice")' cs status; }

mkdir "$work/step"
cd "$work/step"
for part in start_kubernetes make_ring issue_tokens start_squid only_the_right_job_signs the_ring_is_good; do
  $part
  say "ok: $part, at $SECONDS s"
done
kill -9 "${servers[@]}"
wait "${servers[@]}" 2>/dev/null || true
stop_command_server
