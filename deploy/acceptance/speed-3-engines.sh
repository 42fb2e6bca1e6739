#!/usr/bin/env bash
# Issue 6, item 3: all engines give the same results and the same errors, on edges and on chance numbers.
. "$(dirname "$0")/lib.sh"
java -cp "$(test_classpath)" -Dcountersign.ci=true io.countersign.deploy.planted.RunTests \
  io.countersign.protocol.engine.EnginesTest \
  io.countersign.protocol.engine.DifferentialIT \
  io.countersign.protocol.engine.RefusalTest
for engine in openssl conscrypt java; do
  "$countersign" lab bench primitives --engine "$engine" --bits 2048 --rounds 1 >/dev/null || fail "engine $engine cannot be used here, so it was not compared"
done
say "openssl, conscrypt and java were compared"
