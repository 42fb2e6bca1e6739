#!/usr/bin/env bash
# Issue 6, item 2: all poly vectors; a 10-of-20 and a 32-of-63 ring sign and name their culprits, and real devices sign in a ring of 20.
# FULL=1 also has 63 real devices, rehearses the ceremony of a ring of 20, and runs the demo with seven devices.
. "$(dirname "$0")/lib.sh"
java "-Dcountersign.full=$([ "${FULL:-}" = 1 ] && echo true || echo false)" -Xmx2g -cp "$(test_classpath)" io.countersign.deploy.planted.RunTests \
  io.countersign.protocol.thresholdrsa.VectorFilesTest \
  io.countersign.protocol.thresholdrsa.ParallelVectorsTest \
  io.countersign.protocol.thresholdrsa.ProofVectorsIT \
  io.countersign.protocol.thresholdrsa.RecordVectorsTest \
  io.countersign.protocol.thresholdrsa.PolynomialTest \
  io.countersign.coordinator.LargeRingIT \
  io.countersign.deploy.ring.LargeRingIT
[ "${FULL:-}" = 1 ] || exit 0
{
  printf 'version = 1, ring = many, lead = d1, requesters = [ operator ]\ncoordinators = [ { name = hub, address = "h:1", api = "h:2" } ]\n'
  printf 'devices = [\n'
  for i in $(seq 20); do printf '  { name = d%d, address = "h:%d" }\n' "$i" $((100 + i)); done
  printf ']\nagents = [\n'
  for i in $(seq 20); do printf '  { name = a%d, address = "h:%d", cards { d%d = [ p%d, q%d ] } }\n' "$i" $((200 + i)) "$i" "$i" "$i"; done
  printf ']\nkeys = [\n'
  for key in 'swa, purpose = admin' 'main, purpose = document'; do printf '  { name = %s, bits = 2048, threshold = 10, quorum = 2 }\n' "$key"; done
  printf ']\n'
} >"$work/ring.conf"
"$countersign" ring ceremony rehearse "$work/ring.conf" >"$work/rehearsal" 2>&1 || { tail -20 "$work/rehearsal"; fail "the ceremony of a ring of 20 ended with $?"; }
say "a ceremony made a ring of 20: $(tail -1 "$work/rehearsal")"
head -c 1000 /dev/urandom >"$work/file"
"$countersign" demo --devices 7 --threshold 4 "$work/file" >"$work/demo.log" 2>&1 || { cat "$work/demo.log"; fail "the demo ended with $?"; }
openssl dgst -sha256 -verify "$work/file.public.pem" -signature "$work/file.sig" "$work/file" | grep -q '^Verified OK$' || fail "openssl does not verify"
say "the demo signs with 4 of 7 devices"
