# shellcheck shell=bash disable=SC2034,SC2154 # sites.sh sets the variables.
# console_at_sites follows approve/console.md on the ring of plain-ring.md. The key of administer/keys.md stands for packages there.
# Needs Node, and chromium or $CHROMIUM.

# The browser uses the network of Dee's host.
open_browser() {
  local web=$root/deploy/acceptance/web site names=''
  [ -d "$web/node_modules/playwright-core" ] || fail "first run: npm ci --prefix $web --ignore-scripts"
  for site in fra ams par; do names+="MAP $site.example.org $(host_address $site),"; done
  coproc browser { exec nsenter --net=/run/netns/dee node "$web/site-people.js" --no-proxy-server "--host-resolver-rules=${names%,}"; }
}
# in_browser VERB PERSON OPERAND: sets REPLY.
in_browser() {
  echo "$*" >&"${browser[1]}"
  read -r -u "${browser[0]}" || fail "$2 could not $1 in the browser"
}
close_browser() {
  local input=${browser[1]} process=$browser_PID
  exec {input}>&-
  wait "$process"
}

enrol_at() {
  local link fingerprint
  link=$(await "invite $2" "$1" 'https://\S+/[0-9a-f]{64}')
  fingerprint=$(await "invite $2" "$1" 'SHA-256: \K[0-9a-f]{64}')
  on user@dee "openssl s_client -connect $1.example.org:7444 </dev/null 2>/dev/null | openssl x509 -outform der | sha256sum" | has_line "$fingerprint" ||
    fail "the console of $1 has another certificate than the invitation says"
  in_browser enrol "$2" "$link"
  printf '%s\n' mistyped "$REPLY" >"$(output "invite $2" "$1").typed"
  finish "invite $2" "$1"
  send "$1" "$2.enrol" ada
  on "$1" "systemctl is-enabled countersign@$1-approvers && systemctl is-active countersign@$1-approvers" >/dev/null || fail "the unit of $1-approvers"
}
consoles_are_up() { status | jq -e '[.parties[] | select(.role == "account").state] == ["up", "up", "up"]' || ! sleep 3; }

no_lock_is_behind() { status | jq -e 'all(.findings[]; .cause != "lock-behind")' || ! sleep 3; }
# locks_follow TEXT: two people approve the unlock requests that this command of Ada's has printed.
locks_follow() {
  local ids id
  mapfile -t ids < <(grep -aoP 'must unlock it now: request \K[0-9a-f]{64}' "$(output "$1" ada)")
  for id in "${ids[@]}"; do
    values[REQUEST]=$id
    follow 'countersign approve'
  done
  until_true 180 no_lock_is_behind
}

console_at_sites() {
  local guide=$root/deploy/docs/approve/console.md site count person
  local -A people=([fra]=uma [ams]=vic [par]=wen)
  page_turn <(sed 's,--key packages,--key release,; s,to-commit/keys/packages.asc,release.pem,' "$guide")
  for site in fra ams par; do begin "invite ${people[$site]}" $site; done
  open_browser
  for site in fra ams par; do enrol_at $site "${people[$site]}"; done
  change 'member add'
  locks_follow 'member add'
  count=$(count_until 'member add')
  [ "$count" -le 6 ] || fail "$count commands for three people"
  grep -q "It takes $count commands" "$guide" || fail "the page does not say that it takes $count commands"
  until_true 180 consoles_are_up

  follow '] echo'
  begin 'countersign sign' ada
  for person in uma wen; do in_browser approve $person "$(host_path ada /home/user/browser.txt)"; done
  finish 'countersign sign' ada
  follow 'countersign verify'
  close_browser
  stage "$count commands gave a person at each site the console, and two of them approved a signature there"
}
