# shellcheck shell=bash disable=SC2034,SC2154 # The variables are those of sites.sh.
# Follows "CI is stolen" of theft.md on the ring of sites-combined.sh. The thief has the host ci.
journal=/var/lib/countersign/fra-coordinator/journal

give_ci_a_grant() {
  host_new ci template
  typed ci 'countersign node new ci --role requester'
  send ci ci.join ada
  typed ada 'countersign member add-requester ci.join --key main'
  send ada ci.welcome ci
  typed ci "countersign node install ci.welcome $(grep -aoP -m 1 -- '--fingerprint [0-9a-f]{64}' "$typed_log")"
  typed ci 'countersign request grant --key main --count 20 --valid-for 24h --wait 10m'
}
# ci_signs FILE [WAIT]
ci_signs() { on user@ci "echo $1 >$1 && countersign sign $1 --grant --wait ${2:-2m}" >"$work/ci.log" 2>&1; }

# Between two signatures the coordinator's journal is copied, so that the copy lacks the second.
thief_signs() {
  ci_signs nightly.bin || fail "the grant does not sign: $(cat "$work/ci.log")"
  on fra "cp -a $journal old-journal"
  ci_signs update.bin || fail "the thief cannot sign: $(cat "$work/ci.log")"
  send ci update.bin ada dee
  send ci update.bin.sig ada dee
  on user@ada "$(openssl_check update.bin)" >/dev/null || fail "the thief's signature is not valid"
  stage "the thief has signed under the grant"
}

# All sites are off at once. The coordinator comes back with its old journal, from before the thief's signature and the pause.
reboot_sites() {
  on fra "systemctl stop countersign@fra-coordinator && rm -r $journal && mv old-journal $journal"
  host_reboot fra ams par
}

# thief_is_refused FILE PATTERN
thief_is_refused() {
  ! ci_signs "$1" 10s || fail "the thief has signed $1"
  has_line -E "$2" "$work/ci.log" || fail "the thief is not told '$2': $(cat "$work/ci.log")"
}
pause_is_shown() { { on user@ada 'countersign status' 2>&1 || true; } | has_line 'paused by dee.*CI was stolen' || ! sleep 3; }

one_person_stops() {
  follow 'countersign pause'
  thief_is_refused paused.bin 'dee paused key main.*CI was stolen'
  stage "one person has stopped the key"
}
# The key is unlocked first, so that only the pause stops the thief.
pause_outlasts_reboot() {
  reboot_sites
  unlock_main
  until_true 120 pause_is_shown
  thief_is_refused rebooted.bin 'dee paused key main.*CI was stolen'
  stage "the pause has outlasted a reboot of every site, and a coordinator that forgot it"
}
find_out() {
  local command
  for command in 'audit signatures' 'request list'; do
    begin "$command" dee
    finish "$command" dee 6
  done
  grep -A 3 MISSING "$(output 'audit signatures' dee)" | has_line "$(on user@ci 'sha256sum <update.bin' | cut -c1-64)" ||
    fail "the missing signature is not listed with the hash of the thief's file"
  stage "the signature that the history lacks is found"
}
revoke_and_resume() {
  change 'member revoke'
  follow '[ben] countersign resume'
  follow '[cy] countersign resume'
  sign_and_verify
  # The coordinator closes a revoked party's connections.
  thief_is_refused revoked.bin 'cannot be reached'
  ! has_line paused <<<"$(status | jq -r '.findings[].cause')" || fail "status still shows the pause"
  stage "the thief is revoked, and the team signs again"
}
# Each person's command counts. A round is one decision of a quorum, and Ben takes part in each.
count_commands() {
  local last='[cy] countersign resume' typed rounds
  typed=$(count_until "$last")
  rounds=$(printf '%s\n' "${places[@]:0:$(index_of "$last")+1}" | grep -cw ben)
  say "from the pause to its end: $typed commands and $rounds rounds of approvals"
  ((typed <= 8 && rounds <= 2)) || fail "the guide promises 8 commands and 2 rounds"
}
