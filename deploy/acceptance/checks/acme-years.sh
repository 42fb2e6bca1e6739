#!/usr/bin/env bash
# A ring of people runs an ACME CA for more than two years, by the procedures of docs/sign/acme.md. In each round the clock jumps by 61 days,
# and certbot and lego renew and revoke. People act only when 'status' asks for it, and once after an intrusion. Live data must stop growing.
#
# libfaketime shifts the wall clock of the running nodes and servers, the commands, certbot, curl and openssl. It does not shift the
# monotonic clock, the times of files, or lego, which is written in Go. So lego's --days is raised by the shift, and lego connects through
# a proxy whose certificate is valid today, and which verifies the server's at the shifted time. The devices have no guards.
# shellcheck source=deploy/acceptance/scenarios/library.sh
. "$(dirname "$0")/../scenarios/library.sh"

rounds=14 step=61 intrusion=3 settled=7
approvers='ada bo' devices=(amber basalt) machines=(acme-{amber,basalt}-{1,2})
publisher=$(free_address) resolver=$(free_address) dns=$(free_address) tunnel=$(free_address) front=$(free_address)
server=$(free_address) challenges=$(free_address)
url=https://acme.corp.test:${server#*:} port=${challenges#*:}
# The validators look at one port, so each party that answers challenges has an address of its own.
declare -A hosts=([acme]=127.0.0.2 [certbot]=127.0.0.3 [lego]=127.0.0.4)
declare -A held=([certbot]=certbot/live/certbot.corp.test/fullchain.pem [lego]=lego/certificates/lego.corp.test.crt)
mkdir -p "$work"/{step,logs,pids}
cd "$work/step"
undo() {
  touch "$work/pids/all.stop"
  stop_command_server
  find "$work/pids" -type f ! -name '*.stop' -exec pkill -F {} \; || true
}

# --- The clock

# Programs that start from now on follow the file.
shift_clocks() {
  local library
  library=$(compgen -G '/usr/lib/*/faketime/libfaketimeMT.so.1') || fail "libfaketime is missing: apt-get install libfaketime"
  echo +0d >"$work/clock"
  export LD_PRELOAD=$library FAKETIME_TIMESTAMP_FILE=$work/clock FAKETIME_CACHE_DURATION=1 \
    FAKETIME_DONT_FAKE_MONOTONIC=1 FAKETIME_FORCE_MONOTONIC_FIX=0 NO_FAKE_STAT=1
}
today() { tr -d +d <"$work/clock"; }
jump() {
  echo "+$(($(today) + step))d" >"$work/clock.new"
  mv "$work/clock.new" "$work/clock"
  sleep 2 # Each process has read the file by then.
}

# --- The operators

# on MACHINE ARGUMENT...
on() { COUNTERSIGN_HOME=$work/machines/$1 cs "${@:2}"; }
# serve MACHINE ARGUMENT...
serve() { COUNTERSIGN_HOME=$work/machines/$1 run_node "$2" "$countersign" serve "${@:2}"; }
serve_ca() { serve publisher ca --key "$1" --listen "$publisher"; }
# serve_acme MACHINE KEY
serve_acme() {
  echo "$1" >machine
  echo "$2" >key
  serve "$1" acme --key "$2" --listen "$server" --url "$url" --tls-challenge "${hosts[acme]}:$port"
}
ask_server() { curl -fsS --cacert root.pem --connect-to "::$server" "$url/$1"; }
server_has_lasting_chain() { ask_server metrics >shown && ! grep ca-certificate-expiring shown; }
servers_are_healthy() {
  eventually curl -fsS "http://$publisher/health"
  eventually ask_server health
}
client_of() { echo "$work/machines/$1/rings/local/client"; }

# add_issuing_key KEY SUBJECT [OPTION...]: steps 1 and 2 of the setup.
add_issuing_key() {
  approved key add "$1" --type rsa --purpose x509,crl --unattended
  approved ca issue --key root --for-key "$1" --profile intermediate --subject "$2" -o "$1.pem" "${@:3}"
  approved key limits "$1" --acme server --permit dns:corp.test --permit "url:http://$publisher" --max-lifetime 90d --max-crl-validity 7d --no-ca
}
# add_requester NAME KEY
add_requester() {
  must on "$1" node new "$1" --role requester
  approved member add-requester "$1.join" --key "$2" --accept-enrolments
  must on "$1" node install "$1.welcome" --fingerprint "$(fingerprint amber)"
}
# add_validator DEVICE: steps 3 and 4.
add_validator() {
  local card
  approved node add "site-$1" --local --role agents
  for card in "acme-$1"-{1,2}; do must cs card new "$card" --card "$card.card" --pin-file pin; done
  approved member add "acme-$1"-{1,2}.enrol --device "$1" --key acme --node "site-$1" --rules acme-rules.conf --accept-enrolments
  for card in "acme-$1"-{1,2}; do must cs node configure "site-$1" --card "$card.card" --pin-file pin; done
  printf 'version = 1\nnetworks = ["127.0.0.0/8"]\nresolver = "%s"\nhttp-port = %s\n' "$resolver" "$port" >"$nodes/site-$1/validator.conf"
}
make_ring() {
  new_cards ada bo
  cheapen ada bo
  must cs up --unattended --one-process --devices 2 --threshold 2 --bits 2048 --heartbeat-sources 0 --people "$work/people/ada.enrol,$work/people/bo.enrol" --wait 600
  share_connection
  approved key add root --type rsa --purpose x509,crl --unlock file
  approved ca init --key root --subject 'CN=Example Root' -o root.pem
}
set_up() {
  local device
  # This certificate is short, so that it is due in the second round.
  add_issuing_key acme 'CN=Example Servers' --days 240
  echo 'the PIN of the machines' >pin
  echo 'version = 1, rules = [{ keys = [acme], purposes = [x509, crl] }]' >acme-rules.conf
  for device in "${devices[@]}"; do add_validator "$device"; done
  add_requester acme-server acme
  add_requester publisher acme
}
start_servers() {
  local host
  run_node dns pebble-challtestsrv -dns01 "$resolver" -management "$dns" -http01 '' -https01 '' -tlsalpn01 '' -defaultIPv4 '' -defaultIPv6 ''
  for host in "${!hosts[@]}"; do
    eventually curl -fsS -d "{\"host\": \"$host.corp.test\", \"addresses\": [\"${hosts[$host]}\"]}" "http://$dns/add-a"
  done
  must openssl req -x509 -newkey ed25519 -noenc -subj /CN=front -addext subjectAltName=DNS:acme.corp.test -keyout front.key -out front.pem
  cat front.pem >>front.key
  run_node tunnel python3 "$root/deploy/acceptance/library/acme-front.py" "$tunnel" "$server"
  run_node front python3 "$root/deploy/acceptance/library/acme-front.py" "$front" "$server" acme.corp.test root.pem front.key
  serve_ca acme
  eventually curl -fsS "http://$publisher/health"
  serve_acme acme-server acme
  servers_are_healthy
}

# status_asks CAUSE: true if status has such a finding. Sets the array $asked to the command that it names.
status_asks() {
  read -ra asked < <(cs status --format json 2>/dev/null | jq -r "first(.findings[] | select(.cause == \"$1\").cure[0].command | join(\" \"))")
}
follow_status() {
  say "day $(today): status asks for '${asked[*]}'"
  approved "${asked[@]}"
  echo "${asked[*]}" >>followed
}
renew_issuer() {
  soon 0 ca-certificate-expiring ask_server metrics
  follow_status
  eventually server_has_lasting_chain
}
replace_after_intrusion() {
  local machine
  say "day $(today): after an intrusion, key acme2 and a clean machine take over"
  approved member revoke acme-server
  end_nodes acme
  add_issuing_key acme2 'CN=Example Servers 2'
  sed -i 's/\[acme\]/[acme, acme2]/' acme-rules.conf
  for machine in "${machines[@]}"; do
    approved member rules "$machine" acme-rules.conf
    approved member rights "$machine" --key acme,acme2
  done
  approved member rights publisher --key acme,acme2
  add_requester acme-server2 acme2
  rm -f backup/acme/{bindings.secret,own-tls.pem,tls*}
  cp -a backup "$(client_of acme-server2)/acme"
  end_nodes ca
  serve_ca acme,acme2
  serve_acme acme-server2 acme2
  servers_are_healthy
  renew --force-renewal 100
}
end_former_key() {
  say "day $(today): the last certificate of key acme has expired, and the key is deleted"
  end_nodes ca
  serve_ca acme2
  approved ca revoke acme.pem --key root --reason superseded
  approved key delete acme --lose-key acme --yes
}

# --- The clients. Both default to a public CA and public resolvers, so every call names this ring's.

with_certbot() {
  # With libfaketime, Python can sleep only if its monotonic clock is shifted too.
  FAKETIME_DONT_FAKE_MONOTONIC=0 no_proxy='' https_proxy=http://$tunnel REQUESTS_CA_BUNDLE=$PWD/root.pem \
    certbot "$@" --server "$url/directory" --config-dir certbot --work-dir certbot --logs-dir certbot --non-interactive
}
with_lego() {
  local bound
  read -ra bound <lego.binding
  NO_PROXY='' no_proxy='' HTTPS_PROXY=http://$front LEGO_CA_CERTIFICATES=front.pem \
    lego --server "$url/directory" --dns.resolvers "$resolver" --path lego --accept-tos --email admin@corp.test \
    --eab --kid "${bound[1]}" --hmac "${bound[3]}" --http --http.port "${hosts[lego]}:$port" --domains lego.corp.test "$@"
}
accounts() { find certbot/accounts lego/accounts -type f -exec sha256sum {} + | sort; }
register() {
  local bound
  read -ra bound < <(on acme-server ca acme bind --label certbot --permit dns:certbot.corp.test)
  must with_certbot certonly --standalone --http-01-address "${hosts[certbot]}" --http-01-port "$port" --agree-tos \
    --register-unsafely-without-email "${bound[@]}" -d certbot.corp.test
  on acme-server ca acme bind --label lego --permit dns:lego.corp.test >lego.binding
  must with_lego run
  accounts >registered
  cp -a "$(client_of acme-server)/acme" backup
}
# verify CHAIN_FILE: by the root alone, and the CRL at the URL in the certificate.
verify() { openssl verify -x509_strict -purpose sslserver -CAfile root.pem -untrusted "$1" -crl_check -crl_download "$1"; }
serial_of() { openssl x509 -in "$1" -noout -serial | cut -d= -f2; }
# lasts DAYS FILE
lasts() { openssl x509 -in "$2" -noout -checkend $(($1 * 86400)); }
# renew CERTBOT_OPTION LEGO_DAYS: both get 90 days under the present certificate of the server's key. What they had is in CLIENT.former.
renew() {
  local client
  for client in "${!held[@]}"; do cp "${held[$client]}" "$client.former"; done
  with_lego renew --no-random-sleep --days $(($(today) + $2)) >lego.log 2>&1 &
  must with_certbot renew --no-random-sleep-on-renew "$1"
  wait $! || fail "lego: $(excerpt lego.log)"
  cs ca chain --key "$(<key)" | openssl x509 >issuer.pem
  for client in "${!held[@]}"; do
    says 1 differ cmp "$client.former" "${held[$client]}"
    must lasts 89 "${held[$client]}"
    must cmp issuer.pem <(awk '/BEGIN/ { n++ } n == 2 && NF' "${held[$client]}")
    eventually verify "${held[$client]}" # The CRL has expired in the jump.
  done
}
# The clients take turns to revoke what they have just replaced. An entry must leave the CRL two rounds later.
revoke() {
  local client=certbot
  if (($1 % 2)); then
    must with_certbot revoke --cert-path certbot.former --reason superseded --no-delete-after-revoke
  else
    client=lego
    cp "${held[lego]}" lego.present
    cp lego.former "${held[lego]}"
    must with_lego revoke --keep --reason 1
    mv lego.present "${held[lego]}"
  fi
  soon 2 'certificate revoked' verify $client.former
  serial_of $client.former >"revoked.$1"
  must openssl crl -inform DER -in <(curl -fsS "http://$publisher/$(<key).crl") -noout -text
  [ ! -e "revoked.$(($1 - 2))" ] || lacks said "$(<"revoked.$(($1 - 2))")"
}

# --- Live data

# live_files DIRECTORY: size and name. It leaves out archives and their index, the output of processes, and the ring's records,
# of which only a change by people adds one.
live_files() {
  find "$1" \( -name '*archive*' -o -name history -o -name run -o -name records -o -name state.cache \) -prune -o -type f -printf '%s %P\n'
}
# measure ROUND
measure() {
  local folder name line=''
  ln -sfn "$(client_of "$(<machine)")" server
  ln -sfn "$(client_of publisher)" publisher
  for folder in "$nodes"/* server publisher; do
    name=${folder##*/}
    live_files "$folder/" >"files.$name.$1"
    awk '{ sum += $1 } END { print sum }' "files.$name.$1" >>"sizes.$name"
    grep -vc compromised "files.$name.$1" >>"counts.$name" # Compromised keys are kept for good.
    line+=" $name $(tail -n 1 "sizes.$name"),"
  done
  say "day $(today), live bytes:${line%,}"
}
# least FILE FIRST: the smallest of three rounds, since one in which people act has more.
least() { sed -n "$2,+2p" "$1" | sort -n | head -n 1; }
# Bytes may grow by 10%, because some entries are logged by time. That would hide small files, so they are counted too.
require_no_growth() {
  local sizes counts last=$((rounds - 2))
  for sizes in sizes.*; do
    counts=counts.${sizes#*.}
    (($(least "$sizes" $last) * 100 <= $(least "$sizes" $settled) * 110 && $(least "$counts" $last) <= $(least "$counts" $settled) + 2)) ||
      fail "the live data of ${sizes#*.} grows: bytes $(xargs <"$sizes"); files $(xargs <"$counts")
$(diff <(sort -k2 "files.${sizes#*.}.$settled") <(sort -k2 "files.${sizes#*.}.$last"))"
  done
}

request_archives() { find "$nodes/coordinator/journal" -maxdepth 1 -name 'archive-*.journal' | wc -l; }
more_archives_than() { [ "$(request_archives)" -gt "$1" ]; }

# round NUMBER
round() {
  local archives
  archives=$(request_archives)
  jump
  if status_asks ca-certificate-expiring; then renew_issuer; fi
  if status_asks expiry; then follow_status; fi
  [ "$1" -ne $((intrusion + 2)) ] || end_former_key
  renew --quiet 30
  revoke "$1"
  eventually lasts 89 "$(client_of "$(<machine)")/acme/acme/own-tls.pem"
  servers_are_healthy
  [ "$1" -ne $intrusion ] || replace_after_intrusion
  # The coordinator looks at its clock every few seconds, which a round can outrun.
  eventually more_archives_than "$archives"
  measure "$1"
}

# --- The run

"$countersign" --version >/dev/null
shift_clocks
make_ring
set_up
start_servers
register
for number in $(seq $rounds); do round "$number"; done
must cmp registered <(accounts)
has followed '^ca init --renew --key acme ' '^ring renew --all'
lacks "$work/logs/ca.log" 'database is behind'
none "a server did not follow the ring's renewal" grep -h tls:pin "$work"/logs/{acme,ca}.log
require_no_growth
say "$(today) days: $(grep -c ': issued ' "$work/logs/acme.log") certificates, $(grep -c ': revoked ' "$work/logs/acme.log") revocations, the same accounts, $SECONDS s"
