# shellcheck shell=bash disable=SC2154
# The ring is switched off for three years while its admin key waits to be armed. The expired cards unlock it, and renew themselves.
approved key settings swa --unlock arming
running=()
for node in "$nodes"/*; do [ ! -e "$work/pids/${node##*/}" ] || running+=("${node##*/}"); done
end_nodes "${running[@]}"
set_clock $(($(date +%s) + 1095 * 86400))
boot amber basalt cobalt dolomite hub
await_up amber basalt cobalt dolomite
locks swa 'arming; locked (.*): amber, basalt, cobalt, dolomite;'
says 3 'expired.*countersign ring renew --all' cs sign "$(document)" --wait 0
approved key unlock swa
approved ring renew --all
