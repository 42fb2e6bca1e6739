#!/usr/bin/env bash
# Times a CA's calls with 1,000 and with 100,000 earlier certificates, which are stored without signing. It needs no ring, and about 450 MB of disk.
# SMALL, LARGE and ROUNDS change the numbers. ONLY=restart times only the restarts.
#
# Two coordinators in one process take turns, over HTTPS on loopback. The earlier certificates have expired, and none is archived.
# Simulated devices sign the timed requests. A restart happens within the running JVM, and is timed until a search is answered:
# it compares every certificate's name with the index, which issuing does not wait for.
# "restart and copies" also waits for the comparison with the devices, which keep no copies here.
# shellcheck source=deploy/acceptance/lib.sh
. "$(dirname "$0")/../lib.sh"
ring_java io.countersign.coordinator.http.internal.routes.InventoryBenchmark "$work" "${SMALL:-1000}" "${LARGE:-100000}" "${ROUNDS:-61}" "${ONLY:-all}" || fail "the benchmark did not finish"
