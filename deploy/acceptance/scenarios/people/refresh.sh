# shellcheck shell=bash disable=SC2154
# A refresh of a locked key comes with an unlock request. Once that is cancelled, it stands still and files another. The new shares are locked too.
id=$(ask key refresh main)
has said 'approving the change also unlocks key main'
must cs request cancel "$(json '.requests[] | select(.name | startswith("unlock-for-record")).id' cs request list --key main --state open | jq -r .)"
approve "$id" ada fay
soon 0 'resharing of key main' cs status
soon 5 'must unlock it' cs key refresh main --wait 3
id=$(grep -oE 'unlock it: request [0-9a-f]{64}' said | tail -n 1 | cut -d' ' -f4)
soon '[12]' "resharing of key main: stands still.*countersign key unlock main" cs doctor
for name in ada fay; do says 0 'nothing is signed' at $name approve "$id" --yes; done
says 0 'key main is in epoch' cs key refresh main --wait "$limit"
has said 'signed receipts'
must compgen -G "$nodes/dolomite/shares/*.continuity"
[ "$(copy_yields dolomite)" = nightly ] || fail "a copy of dolomite yields '$(copy_yields dolomite)'"
