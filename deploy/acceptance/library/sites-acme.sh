# shellcheck shell=bash disable=SC2034,SC2154 # The variables are those of sites.sh.
# Follows the set-up of docs/sign/acme.md. Needs sites-start.sh, and this machine's certbot and pebble-challtestsrv.

# give_resolver SITE: answers on that host's loopback for the servers' host and the client.
give_resolver() {
  local name
  ip netns exec "$1" pebble-challtestsrv -dns01 127.0.0.1:53 -management 127.0.0.1:8055 -http01 '' -https01 '' -tlsalpn01 '' \
    -defaultIPv4 '' -defaultIPv6 '' </dev/null >"$work/resolver-$1.log" 2>&1 &
  disown
  for name in fra web; do
    until_true 30 ip netns exec "$1" curl --noproxy '*' -fsS http://127.0.0.1:8055/add-a \
      -d "{\"host\": \"$name.example.org.\", \"addresses\": [\"$(host_address "$name")\"]}"
  done
}

# Hosts reach no mirror, so web gets copies of this machine's certbot, Python and their libraries.
web_host() {
  local python
  python=$(readlink -f /usr/bin/python3)
  blank_host web
  tar -C / -ch usr/bin/{certbot,python3} usr/share/zoneinfo usr/lib/{python3,"${python##*/}"} --ignore-failed-read | tar -C "$(host_path web /)" -x
  find "$python" /usr/lib/{python3,"${python##*/}"} \( -name '*.so' -o -path "$python" \) -exec ldd {} + 2>/dev/null |
    awk '$2 == "=>" && $3 ~ /^\// { print substr($3, 2) }' | sort -u |
    tar -C / -ch --hard-dereference -T - | tar -C "$(host_path web /)" -x --skip-old-files
}

# init_waiting DURATION OPTIONS: starts Ada's command with another --wait.
init_waiting() {
  values['--wait 1h']="--wait $1"
  begin 'acme init' ada "$2"
  unset 'values[--wait 1h]'
}
# One round of approvals, after her command has ended. What it printed is kept.
approve_late() {
  values[REQUEST]=$(request_of 'acme init')
  ends 'acme init' ada 4
  cat "$(output 'acme init' ada)" >>"$work/acme-init.log"
  follow 'countersign approve'
  until_true 180 asks_to_repeat
}
asks_to_repeat() { { status || true; } | has_line change-unfinished || ! sleep 3; }
is_good_or_pause() { on user@ada 'countersign status' | has_line ': good$' || ! sleep 5; }

# acme_at_sites [OPTIONS]: with these further options of Ada's command.
acme_at_sites() {
  local host unit count page=$root/deploy/docs/sign/acme.md
  page_turn <(section "$page" 'Set it up')
  count=$(($(count_until 'certbot certonly') - $(places_of approve | wc -w)))
  ((count + 2 <= 12)) || fail "$count commands and two repetitions to certbot's certificate"
  has_line "It takes $count commands" "$page" || fail "the guide has $count commands, and says otherwise"
  web_host
  on fra 'cp -rT /etc/systemd/system/countersign{,-serve}@.service.d 2>/dev/null; systemctl daemon-reload'
  for host in fra ams par; do give_resolver "$host"; done

  follow 'acme validator'
  follow 'acme servers'
  for host in fra ams par; do send "$host" "$host.validator" ada; done
  for unit in acme ca; do send fra "$unit-server.join" ada; done
  init_waiting 5s "${1:-}"
  join_sites 'acme init'
  approve_late
  init_waiting 5s "${1:-}"
  approve_late
  init_waiting 5m "${1:-}"
  ends 'acme init' ada 0
  cat "$work/acme-init.log" >>"$(output 'acme init' ada)"
  finish 'acme init' ada
  stage "the ring has a root and an ACME key"

  values[FINGERPRINT]=$(await 'acme init' ada '--fingerprint \K[0-9a-f]{64}')
  send ada acme.welcome fra
  send ada root.pem web
  follow 'servers acme.welcome'
  for unit in countersign-serve@{acme,ca}; do
    on fra "systemctl --quiet is-enabled $unit && systemctl --quiet is-active $unit" || fail "$unit does not run"
  done
  ! on fra 'journalctl -u countersign-serve@acme' | has_line 'whoever takes this server' || fail "the ACME server may ask for other keys"
  values[BINDING]=$(await 'servers acme.welcome' fra '--eab-kid.*')
  unset 'values[REQUEST]' # The word is also part of certbot's variable.
  follow 'certbot certonly'
  until_true 180 is_good_or_pause
  follow 'openssl verify'
  follow 'acme list'
  follow 'countersign status'
  stage "certbot has a certificate, after $((count + 2)) commands and two rounds of late approvals"
}
