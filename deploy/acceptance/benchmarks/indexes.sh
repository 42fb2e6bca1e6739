#!/usr/bin/env bash
# Times what `approve --document` does for an apt and a dnf index of 7,000 and of 70,000 packages, of which 20 have changed since the published index.
# It needs no ring, and about 200 MB of disk.
#
# An entry of apt has about 800 bytes, as in Debian. Packages is there plain, as gz and as xz, and Release has four hashes of each, as apt-ftparchive writes it.
# An entry of dnf has about 2,800 bytes of XML in primary, filelists and other, which are there as gz.
# The published repository is a directory, so no download is timed. Each run is a new process, with the command's heap and only the quick compiler.
# shellcheck source=deploy/acceptance/lib.sh
. "$(dirname "$0")/../lib.sh"
native=--enable-native-access=ALL-UNNAMED
for class in IndexBenchmark RepomdBenchmark; do
  benchmark=io.countersign.admin.internal.index.$class
  for count in 7000 70000; do
    ring_java "$native" -Xmx1g "$benchmark" write "$work/$class-$count" "$count" || fail "the repositories were not written"
    for _ in 1 2 3; do
      ring_java "$native" -Xmx256m -XX:TieredStopAtLevel=1 "$benchmark" time "$work/$class-$count" "$count" || fail "the benchmark did not finish"
    done
  done
done
