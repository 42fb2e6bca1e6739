# shellcheck shell=bash disable=SC2154
# The keys that the release made go from 2-of-3 to 3-of-5 and back, and a device whose directory is deleted is replaced.
# Documents are signed all the while, and openssl verifies each with the first public key.
# becomes SHAPE ARGUMENT...: after the device command, both keys have this shape and no earlier share file is left.
becomes() {
  local key mode
  share_hashes >shares
  [ -s shares ] || fail "no share files were found"
  says 0 'signed receipts' cs device "${@:2}" --wait 600
  for key in main swa; do has said "^key $key is in epoch .*: $1\$"; done
  lacks said 'no receipt yet\|without a share'
  none "old share files are left" comm -12 shares <(share_hashes)
  for mode in parallel serial; do signs --mode $mode; done
  none_lost
}

must cs key delete further --yes
has_no_further_share() { [ -z "$(find "$nodes" -name 'further-*.share')" ]; }
eventually has_no_further_share
separate amber
start_load
becomes '3 of amber, basalt, cobalt, dolomite, emerald' add dolomite emerald --threshold 3
if [ -n "${FULL:-}" ]; then
  becomes '3 of amber, basalt, cobalt, dolomite, emerald, feldspar, garnet' add feldspar garnet
  becomes '3 of amber, basalt, cobalt, dolomite, emerald' remove feldspar garnet
fi
becomes '2 of amber, dolomite, emerald' remove basalt cobalt --threshold 2
absent "$nodes"/{,agents-}{basalt,cobalt}
says 3 'could never sign again' cs device remove amber dolomite
lose amber
becomes '2 of hematite, dolomite, emerald' replace amber --with hematite
stop_load

# The replacement signs, and early evidence still verifies.
stop_nodes dolomite
signs --evidence
must cs verify "$file" "$file.sig" --evidence "$file.evidence" --require key=main
must cs verify "$work"/early{,.sig} --evidence "$work/early.evidence" --require key=further
cs key public main | cmp - "$public_key"
must cs audit verify "$nodes/../removed/basalt" --witness "$nodes/coordinator"
# With the lost amber's share it could sign in the last epoch, so the next step's revocations need its confirmation.
start_nodes dolomite
await_up dolomite
