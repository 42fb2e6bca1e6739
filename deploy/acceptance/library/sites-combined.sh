# shellcheck shell=bash disable=SC2034,SC2154 # The variables are those of sites.sh.
# Sourced after sites.sh by checks that start from the combined ring, which has all protections together: the newest records, a locked
# admin key without a dealer, tokens from birth, backups that renew themselves on the host vault, reminders to refresh, and a CI requester
# with bound tokens. Each person has team.connection, and Ada has main.pem.
#
#   packages   OpenPGP of compared files; each request's approvals unlock it
#   code       CMS of compared files, with RSA
#   main       plain signatures, which the guides show; it is unlocked after each start
#   ca, unwrap-main   for a certificate authority and a crypto service
NO_DEALER=1
for part in hosts-snapshot sites-typed sites-quick sites-softhsm sites-backups sites-release; do
  # shellcheck source=/dev/null
  . "$(dirname "${BASH_SOURCE[0]}")/$part.sh"
done

amend_ring_file() {
  on user@ada "cat >keys && sed -i -e '/name = main, /{ r keys' -e 'd }' ring.conf && rm keys" <<'END'
  { name = main, type = ed25519, unlock = arming, limits { format = raw } }
  { name = packages, type = ed25519, unlock = request, limits { format = openpgp, compare = always } }
  { name = code, bits = 2048, limits { format = cms, compare = always } }
  { name = ca, type = ed25519, purposes = [ x509, crl ] }
  { name = unwrap-main, bits = 2048, purpose = unwrap }
END
}

# A command of protect-a-device.md takes the place of one in three-sites.md, so both pages are open during the ceremony.
hold_ceremony_with_tokens() {
  local host
  page_read "$guides/protect-a-device.md"
  page_read "$guides/three-sites.md"
  install_once fra ams par ada ben cy dee runner
  for host in fra ams par; do install_softhsm $host; done
  follow usermod
  follow --init-token
  follow 'read -rsp'
  open_table
  follow 'ring join'
  close_table
  require_followed "$tokens_are_set_up"
  send ben team.connection ada
  cheapen_cards ada ben cy dee
  for host in ada ben cy dee runner; do install_quick $host; done
  await_up fra ams par
  follow 'key public'
  page_close
  stage "three devices have had tokens from birth"
}

tokens_work() { [ "$(status | jq '[.deviceTokens[] | select(.state == "works")] | length')" = 3 ] || ! sleep 3; }
has_finding() { status | has_line "\"$1\""; }
set_up_backups() {
  until_true 90 has_finding token-without-backup
  page_read "$guides/back-up-and-restore.md"
  open_vault
  start_renewal
  require_followed "$backups_are_set_up"
  page_close
  ! has_finding token-without-backup || fail "status still says that lost tokens would lose a key"
}
# The last commands that the set-up follows on these two pages.
tokens_are_set_up='ring join' backups_are_set_up='backup seal'

make_combined_ring() {
  hold_ceremony_with_tokens
  trust_repository
  certify_release_keys
  approved 'key refresh --all --every 90d --yes'
  set_up_backups
}

# Boots the combined ring, and unlocks main. Go on with page_read.
start_combined_ring() {
  from_snapshot combined make_combined_ring
  start_issuer ada ben cy dee runner
  unlock_main
  stage "the combined ring runs from its snapshot"
}
