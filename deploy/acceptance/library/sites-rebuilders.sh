# shellcheck shell=bash disable=SC2034,SC2154 # The variables are those of sites.sh.
# Follows docs/sign/rebuilders.md. Needs sites-start.sh, sites-acme.sh, and the key of administer/keys.md.

# printed_request NUMBER: the id of that request of 'key rebuilders'.
printed_request() {
  grep -aoP 'request \K[0-9a-f]{64}' "$(output '--wait 1h' ada)" | awk -v wanted="$1" '!seen[$0]++ && ++n == wanted { print } END { exit n < wanted }'
}

# The builds that the page supposes, in its notation.
sample_builds() {
  cat <<'END'
```console
[ada fra ams par]$ install -d app app/DEBIAN && printf 'Package: app\nVersion: 1\nArchitecture: all\nMaintainer: Ada\nDescription: app\n' >app/DEBIAN/control && chmod 644 app/DEBIAN/control
[par]$ echo 'let me in' >app/backdoor
[ada fra ams par]$ SOURCE_DATE_EPOCH=1700000000 dpkg-deb --root-owner-group --build app
[fra par]$ install -m 644 app.deb /srv/builds/
```
END
}

rebuilders_at_sites() {
  local host number
  page_turn "$root/deploy/docs/sign/rebuilders.md"
  page_read <(sample_builds)
  patiently 1 hidden fra 'sudo countersign node configure fra-approvers --builds /home'
  has_line 'unit cannot read' "$work/hidden.log" || fail "a hidden directory: $(cat "$work/hidden.log")"
  follow 'sudo install'
  follow 'node configure'
  for host in fra ams par; do send "$host" "$host.rebuilder" ada; done
  until_true 300 is_good_or_pause
  begin '--wait 1h' ada
  for number in 1 2 3; do
    until_true 300 printed_request $number
    values[REQUEST]=$(printed_request $number)
    follow 'countersign approve'
  done
  finish '--wait 1h' ada

  follow printf
  follow backdoor
  follow dpkg-deb
  follow '[fra par] install'
  until_true 300 is_good_or_pause
  begin '--wait 1m' ada
  finish '--wait 1m' ada 4
  follow '[ams] install'
  follow '--wait 10m'
  follow 'countersign verify'
  stage "a package is signed once two sites have built it, though the third builder was tampered with"
}

# The tampered builder stays a finding for a day.
only_the_rebuild_needs_a_step() {
  on user@ada 'countersign status --format json 2>/dev/null' |
    jq -e '[.findings[] | select(.state != "advice") | .cause] == ["rebuild-differs"]' >/dev/null || ! sleep 5
}
