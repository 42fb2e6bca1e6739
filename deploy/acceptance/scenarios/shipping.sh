# shellcheck shell=bash disable=SC2034,SC2154
# A local ring signs what projects ship, and stock verifiers judge the results. Each step needs only the step 'ring'.
#
# Machines approve for the keys main, built, tsa and ed, which is Ed25519. Two people approve for granted, and for release, which their cards lock.
steps=(
  ring
  packages
  uefi
  search
  rpm
  import
  adopt
  upkeep
  windows
  hooks
  dishonest
  lists
  outside-keys
  rebuilders
  limited
  refresh
  import-ed25519
)
people=$work/people
approvers='pia ravi'

# Prints the id of the request that the last command left open.
asked() { grep -oE '\b[0-9a-f]{64}\b' said | tail -n 1; }
# change_byte FILE OFFSET: a negative offset counts from the end.
change_byte() {
  local at=$(($2 < 0 ? $(stat -c %s "$1") + $2 : $2))
  dd if="$1" bs=1 skip=$at count=1 status=none | LC_ALL=C tr '\000-\377' '\001-\377\000' | dd of="$1" bs=1 seek=$at conv=notrunc status=none
}
