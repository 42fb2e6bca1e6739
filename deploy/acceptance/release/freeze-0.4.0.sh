#!/usr/bin/env bash
# Freezes one sample of every format that release 0.4.0 added: RELEASES=FOLDER freeze-0.4.0.sh ARCHIVE.tar.gz
# FOLDER/0.4.0 is a built checkout of the release, which writes everything. Version040SamplesIT and the scenario stored open the archive.
# The ring runs 180, 45 and 40 days ago and today, so that its first requests, certificates, orders and logs are archived.
# Needs curl, jq, lego, libfaketime, libsodium, node 20, openssl and ssh-keygen. The keys in the archive protect nothing.
version=0.4.0
# shellcheck source=deploy/acceptance/release/freeze-library.sh
. "$(dirname "$0")/freeze-library.sh"
faketime=$(compgen -G '/usr/lib/*/faketime/libfaketimeMT.so.1') || fail "libfaketime is missing: apt-get install libfaketime"
acme=$team/client/acme/acme
journal=$team/nodes/coordinator/journal
directory=https://localhost:20843/directory

# days_ago DAYS: sets the clock of the programs that start from now on.
days_ago() { export FAKETIME=-$1d LD_PRELOAD=$faketime FAKETIME_DONT_FAKE_MONOTONIC=1 FAKETIME_FORCE_MONOTONIC_FIX=0 NO_FAKE_STAT=1; }
undo() { jobs -pr | xargs -r kill; }

start_acme() {
  "$countersign" serve acme --listen 127.0.0.1:20843 >"$work/acme.log" 2>&1 &
  acme_process=$!
  until_true 120 curl -fs --cacert "$acme/tls.pem" $directory
}
stop_acme() {
  kill "$acme_process"
  wait "$acme_process" || true
}
# with_lego NAME ARGUMENT...
with_lego() {
  local binding
  read -ra binding <shop.binding
  LEGO_CA_CERTIFICATES=$acme/tls.pem lego --server $directory --dns.resolvers 127.0.0.1:20853 --path lego --accept-tos --email admin@example.test \
    --eab --kid "${binding[1]}" --hmac "${binding[3]}" --http --http.port 127.0.0.1:5002 --domains "$@" >"$work/said" 2>&1 || fail "$(cat "$work/said")"
}

# Only people approve for ed, and machines for all else.
found_team() {
  local person key
  days_ago 180
  for person in ada bo cy; do
    new_pin $person
    as $person 0 card new $person
  done
  cat >ring.conf <<'END'
version = 3, ring = team, lead = amber
devices = [ { name = amber, address = "127.0.0.1:20801" }, { name = basalt, address = "127.0.0.1:20802", split = off } ]
message-servers = [ { name = amber-server, address = "127.0.0.1:20803" } ]
people = [ { name = ada, enrolment = ada.enrol }, { name = bo, enrolment = bo.enrol }, { name = cy, enrolment = cy.enrol } ]
administrator { enrolment = ada.enrol }
agents = [
  { name = quay, address = "127.0.0.1:20811", cards { amber = [ quay-1, quay-2 ] } }
  { name = dock, address = "127.0.0.1:20812", cards { basalt = [ dock-1, dock-2 ] } }
]
machines = [ { name = quay, approve-everything = true }, { name = dock, approve-everything = true } ]
coordinators = [ { name = coordinator, address = "127.0.0.1:20821", api = "127.0.0.1:20822" } ]
requesters = [ operator ]
keys = [
  { name = swa, purpose = admin, bits = 2048, threshold = 2, quorum = 2, agents = [ quay, dock ] }
  { name = main, purpose = document, bits = 2048, threshold = 2, quorum = 2, agents = [ quay, dock ] }
  { name = ed, type = ed25519, purpose = document, threshold = 2, quorum = 2, agents = [ ada, bo, cy ], veto = false, owner-consent = false }
  { name = ca, type = ed25519, purposes = [ x509, crl, ssh ], threshold = 2, quorum = 2, agents = [ quay, dock ] }
]
END
  cs ring ceremony run ring.conf --card ada.card --pin-file ada.pin --accept-roster
  cs up --one-process --acme --non-interactive --wait 300
  printf 'resolver = "127.0.0.1:20853"\ntls-port = 20844\n' | tee -a "$team"/nodes/{quay,dock}/validator.conf >/dev/null
  for key in main ed; do "$countersign" key public $key >"team-$key.pem"; done
}

# All that this signs ends up in an archive.
sign_early() {
  documents old
  cs sign old --key main --evidence
  cs key limits ca --permit dns:example.com --permit 'ssh-user:corp\desk' --yes
  cs ca init --key ca --subject 'CN=Frozen Root' -o root.pem
  openssl req -new -nodes -newkey ed25519 -keyout "$work/www.key" -subj /CN=www.example.com -addext subjectAltName=DNS:www.example.com -out www.csr 2>/dev/null
  cs ca issue www.csr --key ca --profile server --days 1 -o old.pem
  ssh-keygen -q -N '' -C desk -t ed25519 -f user
  cs ca issue --ssh user.pub --key ca --principal 'corp\desk' --days 1 -o old-cert.pub
  start_acme
  "$countersign" ca acme bind --label shop --permit dns:shop.localhost --uses 5 --for 365d >shop.binding
  with_lego old.shop.localhost run
  stop_acme
  cs down
}

# The archive has a file for the certificates of acme, and one for each type of those of ca.
has_archived_certificates() { [ "$(find "$journal/ca-archive" -type f | wc -l)" -ge 3 ]; }
# Certificates leave the database in the run after the one that wrote their file. Each of these starts begins a log file,
# and the second file moves once the third is old too.
grow_old() {
  days_ago 45
  cs up --one-process --wait 300
  until_true 120 has_archived_certificates
  until_true 120 compgen -G "$journal/archive-*.journal"
  cs down
  days_ago 40
  cs up --one-process --wait 300
  cs down
  unset LD_PRELOAD
  cs up --one-process --wait 300
  until_true 120 compgen -G "$team/nodes/amber/log/archived-*"
  cs connection --output team.connection
}

run_acme() {
  cs key limits acme-root --clear all --yes
  cs key limits acme --permit dns:localhost --permit ip:192.0.2.0/24 --permit url:http://127.0.0.1:20880 --yes
  start_acme
  with_lego www.shop.localhost run
  with_lego stolen.shop.localhost run
  with_lego stolen.shop.localhost revoke --keep --reason 1
  jq -r '.registration.uri | split("/") | last' lego/accounts/*/*/account.json >account.id
  cs ca acme set --label till --orders-per-hour 77 -- "$(cat account.id)"
  until_true 120 compgen -G "$acme/archive/*.jsonl"
  stop_acme
}

# The KRL has a serial number, and a key that ssh-keygen added.
run_ca() {
  cs ca issue --ssh user.pub --key ca --principal 'corp\desk' --days 30 -o user-cert.pub
  cs ca revoke --ssh user-cert.pub --key ca -o ca.krl
  ssh-keygen -q -N '' -C other -t ed25519 -f other
  ssh-keygen -q -k -u -f ca.krl other.pub
  cs ca crl --ssh --key ca --fetch -o ca.krl
}

sign_as_job() {
  local issuer
  node "$release/deploy/acceptance/web/mock-issuer.js" 4b825dc642cb6eb9a060e54bf8d69288fbee4904 >"$work/issuer" &
  issuer=$!
  until_true 60 test -s "$work/issuer"
  cs member add-requester pipeline --key main --oidc-issuer "$(cat "$work/issuer")" --oidc-claim repository=acme/app --oidc-bind-key --yes
  documents built
  COUNTERSIGN_HOME=$work/runner COUNTERSIGN_RING='' ACTIONS_ID_TOKEN_REQUEST_URL="$(cat "$work/issuer")/token?v=1" ACTIONS_ID_TOKEN_REQUEST_TOKEN=mock \
    cs sign built --key main --connection team.connection --evidence
  kill $issuer
}

certify_in_console() {
  cs agent invite uma --device basalt --node quay
  start_console
  browse uma enrol "$(grep -o '#/enrol/.*' "$work/said")"
  cs agent consent uma --propose --key ed <uma.consent
  cs member add-requester web --local --into "$work/web" --key ca --person uma --yes
  until_true 90 browse uma certify www.csr
  cs request download "$(cat www.csr.id)" --output browsed.sig --evidence --wait 120 --home "$work/web"
  stop_console
}

ask_to_join() { COUNTERSIGN_RING='' cs ring join --site lis --address 127.0.0.1 -o lis.join --home "$work/lis"; }

# Cy refuses one request, which is signed all the same. Another has ada's approval, and waits.
leave_waiting() {
  documents disputed waiting
  ask disputed sign disputed --key ed
  as cy 0 refuse "$(cat disputed.id)" --reason 'Not tested' --yes
  approve disputed ada bo
  cs sign disputed --key ed --evidence
  ask waiting sign waiting --key ed --valid 168
  approve waiting ada
  cs down
}

freeze found_team sign_early grow_old run_acme run_ca sign_as_job certify_in_console ask_to_join leave_waiting
