#!/usr/bin/env bash
# Follows "Encrypt the credential with a TPM" of installing.md with a TPM of its own, swtpm, through a change of PCR 7 and power cuts.
# It also shows each loss of which that page warns.
# shellcheck source=../lib.sh
. "$(dirname "$0")/../lib.sh"
# shellcheck source=../library/swtpm.sh
. "$(dirname "$0")/../library/swtpm.sh"
cd "$work" || exit
systemd-creds() {
  # On a host, the kernel frees what the last program left in the TPM.
  tpm2_flushcontext --loaded-session && tpm2_flushcontext --transient-object
  command systemd-creds --tpm2-device="$TPM2TOOLS_TCTI" "$@"
}

# boot STATE: the firmware measures its Secure Boot state into PCR 7.
boot() {
  power_on
  tpm2_pcrextend "7:sha256=$(sha256sum <<<"$1" | cut -c1-64)"
}
restart_with() { tpm2_shutdown --clear && cut_power && boot "$1"; }
new_tpm() {
  [ -z "${tpm:-}" ] || cut_power
  rm -rf state && mkdir state
  boot first
}
# follow TEXT: runs the page's command that begins so.
follow() {
  local line
  line=$(grep "^    $1" "$root/deploy/docs/setup/installing.md") || fail "the page has no command '$1'"
  eval "$line"
}
opens() { systemd-creds decrypt --name=amber.shares amber.cred - 2>error | cmp -s - passphrase; }
encrypt_with() { systemd-creds encrypt --with-key=tpm2 --name=amber.shares "$@" passphrase amber.cred; }
# survives_cuts COUNT: the unit opens its credential at every boot.
survives_cuts() {
  for ((cuts = 1; cuts <= $1; cuts++)); do
    cut_power
    boot updated
    opens || return 1
  done
}
echo 'passphrase of the shares' | tee passphrase >amber.shares

new_tpm
encrypt_with --tpm2-pcrs=7
restart_with first
opens || fail "a credential does not open after a reboot: $(cat error)"
restart_with updated
! opens || fail "a credential for PCR 7 opens after that has changed"
! follow 'systemd-creds decrypt' 2>/dev/null || fail "the page's test passes for a credential that does not open"
[ -f amber.shares ] || fail "the page destroys the last copy of the passphrase"
say "a change of PCR 7 loses a credential for it, and the page then keeps the plain file"

if [[ $(systemd-creds --version) = 'systemd 252 '* ]]; then
  encrypt_with --tpm2-pcrs=
  ! opens || fail "a credential for no PCR opens"
  follow 'systemd-creds encrypt'
  opens || fail "the page's credential does not open: $(cat error)"
  ! survives_cuts 10 || fail "power cuts do not lock the TPM out"
  tpm2_getcap properties-variable | has_line 'inLockout: *1' || fail "the TPM is not locked out: $(cat error)"
  say "a credential for no PCR never opens; without the first command, $cuts power cuts lock the TPM out"
fi

new_tpm
follow tpm2_dictionarylockout
follow 'systemd-creds encrypt'
restart_with first
follow 'systemd-creds decrypt'
[ ! -e amber.shares ] || fail "the plain file is left"
restart_with updated
opens || fail "a change of PCR 7 loses the page's credential: $(cat error)"
survives_cuts 40 || fail "$cuts power cuts lose the page's credential: $(cat error)"
new_tpm
! opens || fail "another TPM opens the credential"
cut_power
say "the page's credential survives a change of PCR 7 and 40 power cuts, and opens with no other TPM"
