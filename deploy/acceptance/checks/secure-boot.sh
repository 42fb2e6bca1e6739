#!/usr/bin/env bash
# OVMF, with Secure Boot on and the ring's trial root in its database, starts a systemd-boot that the ring has signed, and refuses the unsigned one.
# Needs root and '.ci/install --all'.
[ "${1:-}" = --inside ] || exec unshare --net bash "$0" --inside
# shellcheck source=deploy/acceptance/scenarios/library.sh
. "$(dirname "$0")/../scenarios/library.sh"
ip link set lo up
firmware=/usr/share/OVMF
unsigned=/usr/lib/systemd/boot/efi/systemd-bootx64.efi

sign_boot_loader() {
  local id name people=$COUNTERSIGN_HOME/people/local
  must cs up --one-process --formats authenticode --publisher 'Example Releases' --wait 600
  must test_program agent.internal.CheapCards "$people"/{ada,alan}
  mkdir dist
  cp $unsigned dist/boot.efi
  sed -i 's/\[dD\]\[lL\]\[lL\]/efi/' signing.conf
  id=$(ask sign --list signing.conf)
  for name in ada alan; do must cs approve "$id" --document dist --yes --card "$people/$name.card" --pin-file "$people/$name.pin"; done
  must cs sign --list signing.conf --wait "$limit"
  must cs down
  stop_command_server
}

trust_the_ring() { must python3 "$root/deploy/acceptance/library/uefi-db.py" $firmware/OVMF_VARS_4M.snakeoil.fd keys/trial-root.pem trusting.fd; }

# boot BINARY: runs a machine until its serial port, which is the file 'serial', shows the loader's menu or the firmware's refusal.
boot() {
  local machine
  install -D "$1" disk/EFI/BOOT/BOOTX64.EFI
  mkdir -p disk/loader
  echo 'timeout 100' >disk/loader/loader.conf
  cp trusting.fd variables.fd
  : >serial
  qemu-system-x86_64 -machine q35,smm=on -global driver=cfi.pflash01,property=secure,value=on -m 256 -nodefaults -nic none -display none -serial file:serial \
    -drive if=pflash,format=raw,readonly=on,file=$firmware/OVMF_CODE_4M.secboot.fd -drive "if=pflash,format=raw,file=$PWD/variables.fd" \
    -drive if=virtio,format=raw,readonly=on,file=fat:disk 3>&- &
  machine=$!
  eventually grep -aq 'Boot in\|Access Denied' serial
  kill $machine
  wait $machine || true
}
starts_the_signed() {
  boot signed/boot.efi
  has serial 'Boot in'
  lacks serial 'Access Denied'
}
refuses_the_unsigned() {
  boot $unsigned
  has serial 'Access Denied'
  lacks serial 'Boot in'
}

mkdir "$work/step"
cd "$work/step"
for part in sign_boot_loader trust_the_ring starts_the_signed refuses_the_unsigned; do
  $part
  say "ok: $part, at $SECONDS s"
done
