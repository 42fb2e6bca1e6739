#!/usr/bin/env bash
# Freezes one sample of every format that release 0.3.0 added: RELEASES=FOLDER freeze-0.3.0.sh ARCHIVE.tar.gz
# FOLDER/0.3.0 is a built checkout of the release, which writes everything. Version030SamplesIT and the scenario stored open the archive.
# Needs jq, lego, libsodium, node 20, openssl, pkcs11-tool, softhsm2 and ssh-keygen. The keys in the archive protect nothing.
version=0.3.0
# shellcheck source=deploy/acceptance/release/freeze-library.sh
. "$(dirname "$0")/freeze-library.sh"
export SOFTHSM2_CONF=$work/softhsm.conf COUNTERSIGN_PKCS11_MODULE=/usr/lib/softhsm/libsofthsm2.so

# dee adopts the keys of a token. The manufacturer has certified a third key on it, and that key certifies dee's.
adopt_token() {
  local token=(pkcs11-tool --module "$COUNTERSIGN_PKCS11_MODULE" --token-label piv --login --pin 'the PIN of dee')
  mkdir "$work/tokens"
  echo "directories.tokendir = $work/tokens" >"$SOFTHSM2_CONF"
  new_pin dee
  certificate maker /O=Maker
  {
    softhsm2-util --init-token --free --label piv --so-pin 12345678 --pin "$(cat dee.pin)"
    "${token[@]}" --keypairgen --id 02 --key-type rsa:2048 --usage-sign
    "${token[@]}" --keypairgen --id 03 --key-type EC:prime256v1 --usage-derive
    "${token[@]}" --read-object --id 02 --type pubkey -o "$work/user.der"
    openssl req -newkey rsa:2048 -nodes -days 3650 -keyout "$work/unit.key" -out "$work/unit.pem" -subj '/CN=Key 5/serialNumber=dee' -CA maker.pem -CAkey maker.key
    "${token[@]}" --id f9 --label unit --write-object "$work/unit.key" --type privkey
    "${token[@]}" --id f9 --label unit --write-object "$work/unit.pem" --type cert
  } >"$work/said" 2>&1 || fail "$(cat "$work/said")"
  openssl x509 -new -days 3650 -force_pubkey "$work/user.der" -subj /CN=slot -CA "$work/unit.pem" -CAkey "$work/unit.key" | cat - "$work/unit.pem" >"$work/dee.chain"
  as dee 0 card adopt dee --token pkcs11:token=piv
  as dee 0 card enrol --chain "$work/dee.chain" --card-signature --force
}

# Only people approve for ed, and machines for all else. Basalt gets its message server later.
found_team() {
  local person key
  for person in ada bo cy; do
    new_pin $person
    as $person 0 card new $person
  done
  cat >ring.conf <<'END'
version = 3, ring = team, lead = amber
devices = [ { name = amber, address = "127.0.0.1:20701" }, { name = basalt, address = "127.0.0.1:20702", split = off } ]
message-servers = [ { name = amber-server, address = "127.0.0.1:20703" } ]
people = [ { name = ada, enrolment = ada.enrol }, { name = bo, enrolment = bo.enrol }, { name = cy, enrolment = cy.enrol }, { name = dee, enrolment = dee.enrol } ]
administrator { enrolment = ada.enrol }
agents = [
  { name = quay, address = "127.0.0.1:20711", cards { amber = [ quay-1, quay-2 ] } }
  { name = dock, address = "127.0.0.1:20712", cards { basalt = [ dock-1, dock-2 ] } }
]
machines = [ { name = quay, approve-everything = true }, { name = dock, approve-everything = true } ]
coordinators = [ { name = coordinator, address = "127.0.0.1:20721", api = "127.0.0.1:20722" } ]
requesters = [ operator ]
keys = [
  { name = swa, purpose = admin, bits = 2048, threshold = 2, quorum = 2, agents = [ quay, dock ] }
  { name = main, purpose = document, bits = 2048, threshold = 2, quorum = 2, agents = [ quay, dock ] }
  { name = ed, type = ed25519, purpose = document, threshold = 2, quorum = 2, agents = [ ada, bo, cy, dee ], owner-consent = false }
  { name = ca, type = ed25519, purposes = [ x509, crl, ssh ], threshold = 2, quorum = 2, agents = [ quay, dock ] }
]
END
  cs ring ceremony run ring.conf --card ada.card --pin-file ada.pin --accept-roster
  cs up --one-process --wait 300
  cs connection --output team.connection
  for key in main ed ca; do "$countersign" key public $key >"team-$key.pem"; done
  cs node add basalt-server --local --role message-server --yes
  echo 'version = 2, ring = team, lead = basalt
keys = [ { name = unwrap-main, purpose = unwrap, bits = 2048, threshold = 2, quorum = 2, agents = [ quay, dock ] } ]' >"$work/unwrap.conf"
  cs key add "$work/unwrap.conf" --wait 120
}

run_acme() {
  local server
  cs up --one-process --acme --non-interactive --wait 300
  echo 'resolver = "127.0.0.1:20753"' >>"$team/nodes/quay/validator.conf"
  "$countersign" serve acme --open --listen 127.0.0.1:20743 >"$work/acme.log" 2>&1 &
  server=$!
  LEGO_CA_CERTIFICATES=$team/client/acme/acme/tls.pem until_true 120 lego --server https://localhost:20743/directory --dns.resolvers 127.0.0.1:20753 \
    --path lego --accept-tos --email admin@example.test --http --http.port 127.0.0.1:5002 --domains app.localhost run
  kill $server
  wait $server || true
}

run_ca() {
  cs key limits ca --permit dns:example.com --permit upn:example.com --permit url:http://pki.example.com --permit ssh-user:ada \
    --exclude ssh-option:permit-port-forwarding --yes
  cs ca init --key ca --subject 'CN=Frozen Root' -o root.pem
  echo 'version = 1, profiles = [ { name = peer, usages = [ serverAuth, clientAuth ], lifetime = 30 days, policies = [ 1.2.3.4 ], crl-urls = [ "http://pki.example.com/ca.crl" ] } ]' >profiles.conf
  openssl req -new -key maker.key -subj /CN=www.example.com -addext subjectAltName=DNS:www.example.com -out www.csr
  cs ca issue www.csr --key ca --profile-file profiles.conf --profile peer -o www.pem
  ssh-keygen -q -N '' -C ada -t ed25519 -f user
  cs ca issue --ssh user.pub --key ca --principal ada --option clear -o user-cert.pub
  cs ca revoke --ssh user-cert.pub --key ca -o ca.krl
  cs member certificate amber --share main --output share.pem
}

is_sealed() { { "$countersign" service status --format json || true; } | jq -e '[.. | .state? // empty] | index("sealed")'; }
# The rotation stays unfinished, so that the store has two root keys.
run_service() {
  local invoices=(--from billing --to archive --type invoice)
  cs up --one-process --service --wait 300
  documents invoice
  until_true 60 "$countersign" service 'do' encrypt "${invoices[@]}" --context row-1 invoice -o invoice.first
  cs service key rotate-root --yes
  until_true 60 is_sealed
  cs service unseal --wait 120
  cs service 'do' encrypt "${invoices[@]}" --context row-2 invoice -o invoice.second
}

# So does this one, which leaves two sets of link keys.
rotate_link_keys() {
  echo 'version = 2, ring = team, lead = basalt
keys = [ { name = releases, purpose = licence, bits = 2048, threshold = 2, quorum = 2, agents = [ quay, dock ] } ]' >"$work/releases.conf"
  cs key add "$work/releases.conf" --wait 120
  sed 's/^serial = 1/serial = 2/' "$team/policy.conf" - >"$work/policy.conf" <<END
manufacturers { maker = "$(openssl x509 -in maker.pem -outform der | base64 -w0)" }
products { pump { licence-key = releases, manufacturers = maker, publishers = "ring:operator" } }
END
  cs service policy "$work/policy.conf" --yes
  cs release trust -o trust.jwks
  until_true 60 "$countersign" release trust-service trust.jwks
  cs service key rotate-link
}

# eve's key is held at a node, which splits it between her delegates.
add_remarks() {
  new_pin eve
  cs node invite quay eve
  as eve 0 card new eve --held-at quay --invitation eve.invitation
  rm eve.invitation
  cs member add eve.enrol --device all --key ed --accept-enrolments
  as eve 0 card delegate eve --to bo,cy --need 2 --until 300d
  documents noted
  ask noted sign noted --key ed --note 'Release 2.4'
  as dee 0 approve "$(cat noted.id)" --yes --comment 'Checked the tag'
  as bo 4 approve "$(cat noted.id)" --for eve --comment 'Eve is away'
  as cy 0 approve "$(cat noted.id)" --for eve
  cs sign noted --key ed --note 'Release 2.4' --evidence
}

sign_as_job() {
  local issuer
  node "$release/deploy/acceptance/web/mock-issuer.js" 4b825dc642cb6eb9a060e54bf8d69288fbee4904 >"$work/issuer" &
  issuer=$!
  until_true 60 test -s "$work/issuer"
  cs member add-requester pipeline --key main --oidc-issuer "$(cat "$work/issuer")" --oidc-claim repository=acme/app --yes
  cs connection --output "$work/job.connection"
  documents built
  COUNTERSIGN_HOME=$work/runner COUNTERSIGN_RING='' ACTIONS_ID_TOKEN_REQUEST_URL="$(cat "$work/issuer")/token?v=1" ACTIONS_ID_TOKEN_REQUEST_TOKEN=mock \
    cs sign built --key main --connection "$work/job.connection" --evidence
  kill $issuer
}

sign_in_console() {
  cs agent invite uma --device basalt --node quay
  start_console
  browse uma enrol "$(grep -o '#/enrol/.*' "$work/said")"
  cs agent consent uma --propose --key ed <uma.consent
  cs member add-requester web --local --into "$work/web" --key main --person uma --yes
  documents browsed
  until_true 90 browse uma request browsed
  stop_console
}

# The key ca consents to its own refresh, which gives the devices continuity keys.
reshare_and_copy() {
  cs key settings ca --owner-consent
  cs key refresh ca --wait 120
  new_pin spare
  as spare 0 card new spare
  cs backup amber --standby spare.enrol --hot --accept-enrolments -o hot --yes --wait 120
  openssl req -new -days 3650 -key maker.key -CA maker.pem -CAkey maker.key -subj '/CN=Key 5/description=FIPS 140-3' -out key5.pem
  cs ring manufacturer add maker maker.pem --security-certificate key5.pem --card-signature --card-model 'Key 5'
}

# copy_requester HOME
copy_requester() {
  mkdir -p "$1/rings/team/client"
  cp -a "$team/ring.jws" "$1/rings/team"
  cp -a "$team"/client/{client.conf,keys,records,ring.jws} "$1/rings/team/client"
}

# The home 'runner' pins a state, and writes evidence that starts from it.
pin_state() {
  local client=runner/rings/team/client
  copy_requester runner
  cs ring record --state $client/ring.state
  echo "record.state { file = ring.state, sha256 = \"$(sha256sum <$client/ring.state | cut -c1-64)\" }" >>$client/client.conf
  documents short
  cs sign short --home runner
  cs request download "$(grep -oE '\b[0-9a-f]{64}\b' "$work/said" | head -n 1)" --evidence-from $client/ring.state --output short.sig --force --home runner
  rm -rf $client/{records,state.cache}
}

# A copy of the requester accepts an interim coordinator. The ring itself keeps its own.
accept_interim() {
  local words
  copy_requester interim
  cs node welcome --output "$work/team.welcome"
  words=$("$countersign" node new coordinator --role coordinator --address 127.0.0.1:20731 --api 127.0.0.1:20732 --home "$work/spare" 2>/dev/null)
  cs node install "$work/team.welcome" --interim-coordinator coordinator.join --words "$words" --home interim
  cs connection --output interim.connection --home interim
  rm -rf interim/rings/team/client/state.cache
}

# The request has ada's approval, and the first of the two statements for eve.
leave_waiting() {
  documents waiting
  ask waiting sign waiting --key ed --valid 168 --note 'Release 2.5'
  as ada 0 approve "$(cat waiting.id)" --yes --comment 'Looks right'
  as bo 4 approve "$(cat waiting.id)" --for eve
  cs down
}

# A ceremony of certified devices and cards. Only its transcript and one temporary certificate are kept.
attest_hardware() {
  local made=$work/made name
  mkdir "$made"
  # certify NAME MODEL KEY OUTPUT
  certify() { openssl req -new -days 3650 -key "$3" -subj "/CN=$2/serialNumber=$1" -CA maker.pem -CAkey maker.key -out "$4"; }
  for name in amber basalt; do
    openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -out "$made/$name.pem"
    certify $name 'HSM 2' "$made/$name.pem" "$made/$name.made.pem"
  done
  for name in al amy ben bea; do
    openssl genrsa -out "$work/card.key" 2048
    certify $name 'Key 5' "$work/card.key" "$work/card.pem"
    echo "the PIN of $name" >"$made/$name.pin"
    openssl pkcs12 -export -name $name -inkey "$work/card.key" -in "$work/card.pem" -passout "file:$made/$name.pin" -out "$made/$name.p12"
  done
  cat >made.conf <<'END'
version = 1, ring = made, lead = amber
devices = [ { name = amber, address = "127.0.0.1:20761" }, { name = basalt, address = "127.0.0.1:20762" } ]
agents = [ { name = office, address = "127.0.0.1:20763", cards { amber = [ al, amy ], basalt = [ ben, bea ] } } ]
coordinators = [ { name = hub, address = "127.0.0.1:20764", api = "127.0.0.1:20765" } ]
requesters = [ operator ]
keys = [ { name = swa, purpose = admin, bits = 2048, threshold = 2, quorum = 2 } ]
manufacturers = [ { name = maker, certificate = maker.pem, devices = [ "HSM 2" ], cards = [ "Key 5" ] } ]
END
  COUNTERSIGN_RING=made cs ring ceremony run made.conf --made "$made" --accept-roster --home "$work/attested"
  cp "$work"/attested/ceremonies/made-*/transcript made.transcript
  cs ring ceremony verify made.transcript --certificates "$work/certificates"
  cp "$work/certificates/temporary/amy.pem" attested.pem
}

freeze adopt_token found_team run_acme run_ca run_service rotate_link_keys add_remarks sign_as_job sign_in_console reshare_and_copy \
  pin_state accept_interim leave_waiting attest_hardware
