#!/usr/bin/env bash
# Runs the commands of docs/start/tutorial.md, then those of setup/trial-ring.md and the examples that use its ring, and compares their output with the pages.
# `tutorial.sh tarball` follows the tutorial with the tarball's launcher, and CS may name any other. VERBOSE=1 shows all output, for updating a page.
# shellcheck source=deploy/acceptance/scenarios/library.sh
. "$(dirname "$0")/../scenarios/library.sh"
# shellcheck source=../library/page.sh
. "$(dirname "$0")/../library/page.sh"

# follow PAGE LAUNCHER: in a shell of its own, so that no page depends on another's variables. Servers that it leaves are ended.
follow() (
  trap 'jobs -pr | xargs -r kill' EXIT
  ln -sfn "$2" "$work/bin/countersign"
  PATH=$work/bin:$PATH
  unset COUNTERSIGN_HOME
  SECONDS=0
  follow_page "$root/deploy/docs/$1"
  say "that took $SECONDS s"
)

# sshd admits the user whom the ring has certified, until the certificate is revoked.
ssh_certificates() {
  local login=(ssh -F none -i user -o IdentitiesOnly=yes -o UserKnownHostsFile=known_hosts -p 2222 127.0.0.1 echo welcome)
  must ssh-keygen -q -t ed25519 -N '' -f host
  must ssh-keygen -q -t ed25519 -N '' -f user
  follow_page "$root/deploy/docs/sign/ssh-certificates.md"
  has approvals.log 'certify a key as the user' 'critical options: none' 'public key: ssh-ed25519 SHA256:'
  printf '%s\n' 'ListenAddress 127.0.0.1:2222' "HostKey $PWD/host" 'PidFile none' 'AuthenticationMethods publickey' 'AuthorizedKeysFile none' \
    "TrustedUserCAKeys $PWD/login.pub" "RevokedKeys $PWD/login.krl" >sshd_config
  /usr/sbin/sshd -De -f sshd_config 2>sshd.log &
  echo "[127.0.0.1]:2222 $(cat host.pub)" >known_hosts
  soon 0 welcome "${login[@]}"
  must cs ca revoke --ssh user-cert.pub --key login --wait 5m
  says 255 'Permission denied' "${login[@]}"
  says 0 revoked cs ca list --ssh --key login
}

# After the single steps of the ACME page, certbot gets a certificate while no person approves.
acme_in_single_steps() {
  local binding
  must cs key add root --purpose x509,crl --non-interactive --wait 5m
  must cs ca init --key root --subject 'CN=Example Root' -o root.pem --non-interactive --wait 5m
  follow_sections sign/acme.md 'Single steps'
  stop_approving
  "$launcher" serve ca >ca.log 2>&1 &
  eventually curl -fs -O http://localhost:5280/acme.crl
  "$launcher" serve acme --tls-challenge 127.0.0.1:5002 >acme.log 2>&1 &
  eventually curl -fs --cacert root.pem https://localhost:8555/health
  read -ra binding < <(cs ca acme bind --label web --permit dns:www.localhost)
  REQUESTS_CA_BUNDLE=root.pem must certbot certonly --server https://localhost:8555/directory "${binding[@]}" -d www.localhost \
    --standalone --http-01-address 127.0.0.1 --http-01-port 5002 --config-dir bot --work-dir bot --logs-dir bot -n --agree-tos --register-unsafely-without-email
  must openssl verify -CAfile root.pem -untrusted acme.pem -crl_check -crl_download -verify_hostname www.localhost bot/live/www.localhost/cert.pem
  soon 0 ': good$' cs status
}

certificates() (
  trap 'jobs -pr | xargs -r kill' EXIT
  countersign() { cs "$@"; }
  export COUNTERSIGN_HOME COUNTERSIGN_PIN_FILE=$PWD/pin COUNTERSIGN_CONNECTION=home/rings/local/local.connection
  must cs up --one-process
  start_approving
  ssh_certificates
  acme_in_single_steps
)

launcher=$(realpath "${CS:-$countersign}")
if [ "${1:-}" = tarball ]; then
  tar -xzf "$(tarball)" -C "$work"
  launcher=$(echo "$work"/countersign-*/bin/countersign)
fi
mkdir "$work"/{bin,tutorial,step}
cd "$work/tutorial"
COUNTERSIGN_HOME=$PWD/home
GNUPGHOME=$work follow start/tutorial.md "$launcher"

cd "$work/step"
COUNTERSIGN_HOME=$PWD/home
follow setup/trial-ring.md "$launcher"
secrets=$(find "$COUNTERSIGN_HOME" -name '*.card' -o -name '*.pin' -o -name 'ada*.p12')
[ -z "$secrets" ] || fail "the ring's home holds a person's secret: $secrets"

# The guides save time as the scenarios do, with one JVM for their short commands and cards that are cheap to open.
for name in ada bo; do cp pin $name.pin; done
must test_program agent.internal.CheapCards ada bo
start_command_server
[ "$(id -u)" -ne 0 ] || mkdir -p /run/sshd
follow administer/people.md "$CS"
certificates
stop_command_server
