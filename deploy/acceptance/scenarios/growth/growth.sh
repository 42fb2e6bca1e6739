# shellcheck shell=bash disable=SC2154
# After the upgrade, the ring gets two more coordinators and loses its first. The job and the second person still have the connection
# file that names only that one.
cp -a "$work/release/." .
stop_ring
echo 'coordinator.tokens = on' >>"$nodes/coordinator/node.conf"
own_process coordinator
must cs up --one-process --wait 600
cp "$nodes/../client/client.conf" former.conf

approve "$(ask node add second third --local --role coordinator)" ada bo
must cs node add second third --local --role coordinator --wait "$limit"
has said 'member connection --force.*commit it again'
eventually can_fail_over coordinator second third
eventually all_ready
# The former file leads to the ring only while the first coordinator serves.
for _ in 1 2 3 4 5; do
  [ "$(coordinators_that serves)" != coordinator ] || break
  stop_and_start_nodes "$(coordinators_that serves)"
  eventually can_fail_over coordinator second third
  eventually all_ready
done
says 0 'coordinator second: lacks coordinator.tokens' cs status
says 0 'third .*stands by' "$(release "$latest")" status

says 0 'connection file lacks coordinators second, third' at bo inbox
COLD=1 ci_job sign --list signing.conf --wait "$limit" >job.log 2>&1 &
job=$!
eventually grep -q 'connection file lacks coordinators second, third' job.log
kill_nodes coordinator
must at bo approve "$batch" --document "$PWD/dist" --yes
wait $job || fail "the job: $(excerpt job.log)"
says 0 'is whole' cs verify --list signing.conf --ring "$people/ring.connection" --require approvers=2

# A requester that has not been told of the new coordinators finds them in its records.
must cs node welcome --output ring.welcome
cp former.conf "$nodes/../client/client.conf"
says 0 'client.conf: lacks coordinators second, third' cs status
must cs node install ring.welcome
must cs status
lacks said 'client.conf: lacks'
share_connection
must at bo inbox
lacks said 'connection file'
