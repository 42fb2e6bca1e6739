# shellcheck shell=bash disable=SC2154 # sites.sh sets the variables.
# Makes a ring of sites.sh with a party of each kind, and uses all its keys. Beside the guide's parties it has the approvers' node vault
# at ams, which holds Eve's card, and the crypto service crypto at par. The key main is locked, and ca is a certificate authority.
# shellcheck source=sites-typed.sh
. "$(dirname "${BASH_SOURCE[0]}")/sites-typed.sh"

hand_out_connection() {
  cmp -s "$(host_path ada /home/user/team.connection)" "$(host_path eve /home/user/team.connection)" || send ada team.connection ben cy dee eve
}

# add_node HOST NAME NEW_OPTIONS [ADD_OPTIONS]
add_node() {
  local fingerprint
  typed "$1" "sudo countersign node new $2 $3"
  send "$1" "$2.join" ada
  typed ada "countersign node add $2.join ${4:-}"
  fingerprint=$(grep -aoP -m 1 -- '--fingerprint \K[0-9a-f]{64}' "$typed_log")
  send ada "$2.welcome" "$1"
  typed "$1" "sudo countersign node install $2.welcome --fingerprint $fingerprint"
}
add_held_card() {
  add_node ams vault '--role agents --address ams.example.org:7200'
  typed ams 'sudo countersign node configure vault --held-keys ams.example.org:7450'
  typed ams 'sudo systemctl restart countersign@vault'
  typed ams 'sudo countersign member invite vault eve'
  send ams eve.invitation eve
  typed eve 'countersign card new eve --held-at vault --invitation eve.invitation'
  send eve eve.enrol ada
  typed ada 'countersign member add eve.enrol --device all'
}
add_service() {
  add_node par crypto '--role service --address par.example.org:8443' '--domain main --key main'
  on user@ada 'cat >policy.conf' <<'END'
domain = main
serial = 1
types { note { max-size = 1 KiB } }
labels { notes { mechanism = A256GCM } }
rules = [
  { who = "local:app", op = encrypt, from = office, to = office, type = note, label = notes }
  { who = "local:app", op = decrypt, from = office, to = office, type = note, label = notes }
]
roles { operator = "ring:operator", security-officer = "ring:operator" }
END
  typed ada 'countersign service policy policy.conf'
  typed ada 'countersign service unseal'
  add_application
  typed par "echo 'from the first day' >note && countersign service do encrypt $note_terms note --output note.enc"
}
# The application runs at par. It needs its user and the service's certificate again once the service has lost its files.
add_application() {
  on user@par '[ -e app.password ] || (umask 077 && openssl rand -hex 16 >app.password)'
  typed par 'sudo countersign service user add app --password-file app.password'
  on user@par 'sudo cat /var/lib/countersign/crypto/service/tls.pem >service.pem'
}
note_terms='--from office --to office --type note --service https://par.example.org:8443 --trust service.pem --user local:app --password-file app.password'

amend_ring_file() {
  on user@ada "sed -i '/name = main, /a { name = ca, purposes = [ x509, crl ], bits = 2048 }\n{ name = unwrap-main, purpose = unwrap, bits = 2048 }' ring.conf"
}
make_ring_of_all_parties() {
  install_once fra ams par ada ben cy dee eve
  open_table '--bits 2048'
  follow 'join --site NAME'
  close_table
  await_up fra ams par
}
add_all_parties() {
  local person
  for person in ada ben cy dee eve; do on "user@$person" "umask 077 && echo 'only for this test' >.pin"; done
  send ben team.connection ada
  follow 'key public'
  add_held_card
  add_service
  typed ada 'countersign key settings main --unlock arming'
  typed ada 'countersign key unlock main'
  typed ada "countersign ca init --key ca --subject 'CN=Example Root' -o root.pem"
  on user@ada 'openssl req -new -newkey ed25519 -nodes -keyout leaf.key -subj /CN=leaf.example.org -addext subjectAltName=DNS:leaf.example.org -out leaf.csr' 2>/dev/null
}

# use_every_key NAME: signs a file and a certificate, decrypts the first day's note, and changes the ring.
use_every_key() {
  local uses=() use
  typed_log=$work/sign.log typed ada "echo $1 >$1 && countersign sign $1 --key main && $(openssl_check "$1")" &
  uses+=("$!")
  typed_log=$work/issue.log typed ada "countersign ca issue leaf.csr --key ca --profile server -o $1.pem && openssl verify -CAfile root.pem $1.pem" &
  uses+=("$!")
  typed par "countersign service do decrypt $note_terms note.enc --output $1 && cmp $1 note"
  for use in "${uses[@]}"; do wait "$use"; done
  typed ada "countersign key limits ca --max-lifetime $((1000 + SECONDS))d"
  has_line 'is active' "$typed_log" || fail "the ring made no change: $(cat "$typed_log")"
}
