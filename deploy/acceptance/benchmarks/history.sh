#!/usr/bin/env bash
# Times pages of the history of requests with 1,000 and with 100,000 of them. It needs no ring, and about 400 MB of disk.
#
# Two coordinators in one process take turns, over HTTPS on loopback. A figure is the median of 61 calls. The requests come from an archive
# that is written without signing: each has a note and two approvals, but no document, partial signatures or CI token.
# shellcheck source=deploy/acceptance/lib.sh
. "$(dirname "$0")/../lib.sh"
ring_java io.countersign.coordinator.http.internal.routes.HistoryBenchmark "$work" || fail "the benchmark did not finish"
