# shellcheck shell=bash disable=SC2154
# Cy leaves and fay joins, in one record. The history shows it, and the first release's evidence still verifies.
change=(member add "$people/fay.enrol" --device all --revoke cy --words "$(words_of fay)")
id=$(ask "${change[@]}")
says 0 'revoke approver cy' at ada approve "$id" --yes
has said '^Ring change: .*revoke cy'
says 0 fay at dee approve "$id" --yes
finished "${change[@]}"
says 3 revoked at cy inbox
locks_follow
remember 'approvers=ada fay'
says 0 'revoke approver cy' at fay ring history
says 0 'ada (person)' cs verify "$work/release.txt" "$work/release.txt.sig" --evidence "$work/release.txt.evidence" --require key=main
