# shellcheck shell=bash disable=SC2154
# doctor names a ring that cannot sign, and each defect in copies of the stopped ring. 'down' leaves no process.
kill_nodes basalt cobalt
soon '[1-9]' 'device basalt: does not answer.*main cannot sign' cs doctor
start_nodes basalt cobalt
stop_ring
says 2 '' cs sign "$(document)" --wait 0
mkdir copies
must test_program deploy.doctor.internal.BrokenRings "$COUNTERSIGN_HOME/rings/local" "$PWD/copies"
