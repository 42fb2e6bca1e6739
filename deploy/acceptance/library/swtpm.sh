# shellcheck shell=bash disable=SC2154 # lib.sh sets the variables.
# A TPM of the check's own, which keeps its state in $work/state.
export TPM2TOOLS_TCTI=swtpm:path=$work/tpm

power_on() {
  swtpm socket --tpm2 --tpmstate "dir=$work/state" --flags not-need-init,startup-clear \
    --server "type=unixio,path=$work/tpm" --ctrl "type=unixio,path=$work/tpm.ctrl" 2>>"$work/swtpm.log" &
  tpm=$!
  until_true 30 tpm2_pcrread sha256:7
}
cut_power() {
  { kill -KILL "$tpm" && wait "$tpm"; } 2>/dev/null || true
  rm -f "$work/tpm" "$work/tpm.ctrl"
}
