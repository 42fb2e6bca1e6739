# shellcheck shell=bash disable=SC2034,SC2154
# The life of a ring of people. Every party has a home of its own, which stands for its machine, and runs as under systemd.
# After each step people approve a page of the manual, and openssl accepts its signature under the same public key.
#
# The keys swa, main and ed are locked by the people's cards. The key nightly is not, so it allows grants and plain delegation.
steps=(
  cards ceremony approving ca batches unlocking rules held-cards delegation console pipeline accounts
  lost-card leaver added-device refresh restored-devices lost-coordinator
  years-later tarball java-program lost-requester
)
people=$work/people

# on PARTY ARGUMENT...: runs a command on that party's machine.
on() { COUNTERSIGN_HOME=$work/machines/$1 cs "${@:2}"; }
directory_of() { echo "$work/machines/$1/rings/team/nodes/$1"; }
# boot NODE...
boot() {
  local node
  mkdir -p "$nodes"
  for node; do
    ln -sfn "$(directory_of "$node")" "$nodes/$node"
    run_node "$node" "$countersign" node run --conf "$nodes/$node/node.conf"
  done
}
reboot_nodes() {
  end_nodes "$@"
  boot "$@"
}
# destroy NODE...: the machine is gone.
destroy() {
  local node
  end_nodes "$@"
  for node; do rm -r "$work/machines/$node"; done
}
# add_agents_nodes NODE...: each is made and installed on a machine of its own.
add_agents_nodes() {
  local node
  for node; do must on "$node" node new "$node" --role agents --address "$(free_address)"; done
  approved node add "${@/%/.join}" --accept-enrolments
  for node; do must on "$node" node install "$1.welcome" --fingerprint "$(fingerprint)"; done
}
# api_of COORDINATOR, held_keys_of NODE: those addresses.
api_of() { sed -n 's/^ *api { host = "\([^"]*\)", port = \([0-9]*\).*/\1:\2/p' "$nodes/$1/node.conf"; }
held_keys_of() { echo "127.0.0.1:$(sed -n 's/^held-keys.*port = \([0-9]*\).*/\1/p' "$nodes/$1/node.conf")"; }
holds_keys() { (: <"/dev/tcp/$(held_keys_of "$1" | tr : /)"); }
await_held_keys() {
  local node
  for node; do eventually holds_keys "$node"; done
}
# After a change of cards and its unlock requests, status names no lock that is still for the former cards.
locks_follow() { eventually no_lock_is_behind; }
no_lock_is_behind() { cs status >shown && ! grep 'countersign key unlock' shown; }
# locks KEY PATTERN: status comes to show that line for the key's locks.
locks() { soon 0 "key $1, unlock $2" cs status --all; }
# copy_yields DEVICE: prints the keys whose shares a copy of its directory and its passphrase open.
copy_yields() {
  rm -rf copy
  cp -a "$nodes/$1/." copy
  test_program deploy.doctor.CopiedDevice copy/node.conf
}

# people_sign FILE [OPTION...]: nothing is signed until the people have approved.
people_sign() {
  ask sign "$@" >/dev/null
  absent "$1.sig"
  finished sign "$@"
}
after_step() {
  local pages=("$root"/deploy/docs/*/*.md) page
  [ "$1" != cards ] && [ "$1" != tarball ] || return 0
  page=${pages[$(next page)]}
  cp "$page" .
  people_sign "${page##*/}" --key main
  verifies "${page##*/}"
  case $1 in ceremony | lost-card | restored-devices | years-later) people_sign_with_ed25519 ;; esac
}
people_sign_with_ed25519() {
  [ -e "$work/ed.pem" ] || cs key public ed >"$work/ed.pem"
  file=$(document)
  people_sign "$file" --key ed
  verifies_ed25519 "$file" "$work/ed.pem"
}
