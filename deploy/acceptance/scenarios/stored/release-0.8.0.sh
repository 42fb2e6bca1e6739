# shellcheck shell=bash disable=SC2154
# The recommended ring with three coordinators that freeze-0.8.0.sh stored starts under this build. Its releases verify, its waiting
# list is finished, and its imported chain, revocation and access tokens hold, also after the serving coordinator has stopped.
open_team 0.8.0
must cs up --one-process --wait 600
eventually can_fail_over coordinator-{1,2,3}
stop_nodes "$(cs status | sed -n 's/^  \([a-z0-9-]*\)  *serves$/\1/p')"

# Bo has approved the list.
eventually at cy approve "$(cat waiting.id)" --document waiting/in --yes
must cs sign --list waiting.conf --valid-for 168 --wait "$limit"
for list in waiting signing; do must cs verify --list $list.conf --require compared=2; done

must cs ca chain --key issuing
sed -n '/BEGIN/,/END/p' said >chain.pem
must cmp chain.pem <(cat issuing.pem parent.pem)
approvers='bo cy' approved ca crl --key issuing -o next.crl
says 2 'certificate revoked' openssl verify -crl_check -CAfile chain.pem -CRLfile next.crl leaf.pem
says 0 '^token monitor ' cs member token list
lacks said former
is_newest
stop_ring
