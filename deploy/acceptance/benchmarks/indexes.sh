#!/usr/bin/env bash
# Times what `approve --document` does for an apt index of 7,000 and of 70,000 packages, of which 20 have changed since the published index.
# It needs no ring, and about 200 MB of disk.
#
# An entry has about 800 bytes, as in Debian. Packages is there plain, as gz and as xz, and Release has four hashes of each, as apt-ftparchive writes it.
# The published repository is a directory, so no download is timed. Each run is a new process, with the command's heap and only the quick compiler.
# shellcheck source=deploy/acceptance/lib.sh
. "$(dirname "$0")/../lib.sh"
benchmark=io.countersign.admin.internal.index.IndexBenchmark
native=--enable-native-access=ALL-UNNAMED
for count in 7000 70000; do
  ring_java "$native" -Xmx1g "$benchmark" write "$work/$count" "$count" || fail "the repositories were not written"
  for _ in 1 2 3; do
    ring_java "$native" -Xmx256m -XX:TieredStopAtLevel=1 "$benchmark" time "$work/$count" "$count" || fail "the benchmark did not finish"
  done
done
