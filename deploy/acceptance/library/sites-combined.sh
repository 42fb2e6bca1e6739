# shellcheck shell=bash disable=SC2034,SC2154 # The variables are those of sites.sh.
# Sourced after sites.sh by checks that start from the combined ring. That is the recommended ring of three-sites.md, with its
# store on the host vault, and further keys for the other guides. Each person has team.connection, and Ada has main.pem.
#
#   packages   OpenPGP of compared files; each request's approvals unlock it
#   code       the same for CMS, with RSA
#   main       plain signatures, as in theft.md; it is unlocked after each start
#   ca, unwrap-main   for a certificate authority and a crypto service
#
# It has three coordinators. A check that sets coordinators=1 gets the same ring with one, from another snapshot.
# A command from a guide or a cure runs in a process and terminal of its own. The commands with which a check watches the ring, uses its
# keys or approves run in one long-lived JVM on each person's host.
for part in hosts-snapshot sites-typed sites-quick sites-softhsm sites-backups sites-release sites-recommended; do
  # shellcheck source=/dev/null
  . "$(dirname "${BASH_SOURCE[0]}")/$part.sh"
done
# The last commands that the set-up makes needless on tokens.md and backups.md.
tokens_are_set_up='read -rsp' backups_are_set_up='backup seal'

amend_ring_file() {
  on user@ada "cat >keys && sed -i -e '/name = swa, /r keys' ring.conf && rm keys" <<'END'
  { name = main, type = ed25519, unlock = arming, limits { format = raw } }
  { name = ca, type = ed25519, purposes = [ x509, crl ] }
  { name = unwrap-main, bits = 2048, purpose = unwrap }
END
}

tokens_work() { [ "$(status | jq '[.deviceTokens[] | select(.state == "works")] | length')" = 3 ] || ! sleep 3; }
has_finding() { status | has_line "\"$1\""; }

test_signature() {
  aside sign_a_single_file
  on user@ada "echo $1 >$1"
  approved "sign $1 --key main"
  on user@ada "$(openssl_check "$1")" >/dev/null || fail "the signature of $1"
}

make_combined_ring() {
  local host
  prepare_hosts
  describe_ring '--bits 2048'
  cheapen_cards ben cy dee
  join_with_store
  approve_first_record
  approve_public_files
  page_close
  cheapen_cards ada
  for host in ada ben cy dee runner; do install_quick $host; done
  certify_code_key
  equip_runner
  quick ada 'countersign key public main >main.pem'
  stage "the recommended ring is set up"
}

# Boots the combined ring, and unlocks main. Go on with page_read.
start_combined_ring() {
  from_snapshot "combined-$coordinators" make_combined_ring
  start_issuer ada ben cy dee runner
  unlock_main
  stage "the combined ring runs from its snapshot"
}
