#!/usr/bin/env bash
# Ordering faults (answer before sync, release before verify): each patch in planted/ turns the test that it names red.
. "$(dirname "$0")/lib.sh"
java -cp "$(test_classpath)" io.countersign.deploy.planted.PlantedBugs "$root" "$@"
