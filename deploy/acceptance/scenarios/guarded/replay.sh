# shellcheck shell=bash disable=SC2154
# A coordinator replays, reflects, reorders and redirects envelopes. No node accepts one, also after a restart, and each
# answers the honest messages between them. The same is tried against openers in one process, whose clocks are simulated.
tries=1000
[ -z "${FULL:-}" ] || tries=10000
run=$nodes/coordinator/run
run_test_build coordinator "replay $tries $seed"
must test_program deploy.guards.Replay $tries "$seed"
is_half_way() { [ -e "$run/half" ] || [ -e "$run/replay.txt" ]; }
eventually is_half_way
welcomes=$(count cobalt 'Welcome from')
restart_nodes cobalt
eventually more cobalt 'Welcome from' "$welcomes"
rm -f "$run/half"
eventually test -e "$run/replay.txt"
has "$run/replay.txt" '^PASSED$' 'killed half-way and came back'
