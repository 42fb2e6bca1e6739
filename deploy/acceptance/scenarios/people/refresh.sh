# shellcheck shell=bash disable=SC2154
# A refresh of a locked key files its own unlock request, and the new shares are locked too.
approve "$(ask key refresh main)" ada fay
soon 5 'must unlock it' cs key refresh main --wait 3
id=$(grep -oE 'unlock it: request [0-9a-f]{64}' said | tail -n 1 | cut -d' ' -f4)
soon '[12]' "resharing of key main: stands still.*countersign key unlock main" cs doctor
for name in ada fay; do says 0 'nothing is signed' at $name approve "$id" --yes; done
says 0 'key main is in epoch' cs key refresh main --wait "$limit"
has said 'signed receipts'
must compgen -G "$nodes/dolomite/shares/*.continuity"
[ "$(copy_yields dolomite)" = nightly ] || fail "a copy of dolomite yields '$(copy_yields dolomite)'"
