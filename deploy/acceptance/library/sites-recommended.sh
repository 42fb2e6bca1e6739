# shellcheck shell=bash disable=SC2034,SC2154 # The variables are those of sites.sh.
# Follows three-sites.md, which makes the recommended ring. Needs sites-softhsm.sh, sites-backups.sh and sites-release.sh.
NO_DEALER=1
# A check of a ring with one coordinator sets this to 1 before it starts the ring.
coordinators=3

# Installs the package, gives each site a token, and starts the store's SSH server.
prepare_hosts() {
  local host edits="s,https://(github.com|downloads.example.org),$repository_host,"
  [ "$coordinators" = 3 ] || edits+="; s/ring init .*/& --coordinators $coordinators/"
  page_read <(sed -E "$edits" "$guides/three-sites.md")
  page_read "$root/deploy/docs/setup/tokens.md"
  install_once fra ams par ada ben cy dee runner vault
  for host in fra ams par; do
    install_softhsm $host
    install_ssh $host
  done
  follow usermod
  follow --init-token
  follow 'read -rsp'
  start_vault_sshd
  on runner 'openssl genrsa -out issuer.key 2048'
  start_issuer ada
}

# describe_ring [OPTIONS]: the people make their cards, and Ada writes the ring file and opens the table.
describe_ring() {
  local host
  follow 'card new'
  for host in ben cy dee; do send "$host" "$host.enrol" ada; done
  begin 'ring init' ada "${1:-}"
  finish 'ring init' ada
  amend_ring_file
  begin 'ceremony table' ada
  values[HASH]=$(await 'ceremony table' ada 'join --site par --plan \K\w+(?= )')
  values[TABLE]=$(await 'ceremony table' ada 'join --site par .* --table \K\S+:7400')
}

# The operators join. They confirm the store's host key once its owner has run their commands.
join_with_store() {
  local site fingerprint
  for site in fra ams par; do begin 'ring join' $site; done
  for site in fra ams par; do
    values[SITE_KEY]=$(await 'ring join' $site "countersign-store add $site ssh-ed25519 \K\S{68}")
    follow "countersign-store add $site"
    fingerprint=$(await 'ring join' $site 'SHA256:\S{43}')
    grep -qF "$fingerprint" "$(output "countersign-store add $site" vault)" || fail "$site shows another host key than the store"
    on $site 'test ! -e /var/lib/countersign/.ssh/known_hosts' || fail "$site has saved the host key before its operator confirmed it"
  done
  touch "$work/store-confirmed"
  for site in fra ams par; do finish 'ring join' $site; done
}

approve_first_record() {
  values[RECORD]=$(await 'ceremony table' ada 'countersign approve \K\w{64}(?= --card)')
  send ada team.connection ben cy dee runner
  follow 'approve RECORD'
}
approve_public_files() {
  local line
  values[IDS]=$(await 'ceremony table' ada 'countersign approve \K\w{64} \w{64}')
  follow 'approve IDS'
  ends 'ceremony table' ada 0
  while IFS= read -r line; do
    printed "$line" "$(output 'ceremony table' ada)" || fail "not printed: $line"$'\n'"$(tail -n 20 "$(output 'ceremony table' ada)")"
  done < <(awk '/^```/ { inside = ($0 == "```text"); next } inside' "$guides/three-sites.md")
}

sign_a_single_file() {
  page_read <(sed -n '/^## Sign a single file/,/^## /p' "$guides/three-sites.md")
  follow '] date'
  send ada notes.txt ben cy
  change 'countersign sign'
  follow 'countersign verify'
  require_followed
}

# The team's own CA, whose root is vendor.pem.
certify_code_key() {
  on user@ada "openssl req -x509 -newkey rsa:2048 -noenc -subj '/CN=Example Vendor' -keyout vendor.key -out vendor.pem &&
    openssl x509 -req -in to-commit/keys/code.csr -CA vendor.pem -CAkey vendor.key -out to-commit/keys/code.pem \
      -extfile <(printf 'keyUsage = digitalSignature\nextendedKeyUsage = codeSigning\n')" 2>/dev/null
}
