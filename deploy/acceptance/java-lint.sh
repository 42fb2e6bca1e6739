#!/usr/bin/env bash
# Error Prone, NullAway, javac's warnings and Spotless accept the Java sources. They compile a copy, since other checks use this build.
set -euo pipefail
cd "$(dirname "$0")/../.."
copy=$(mktemp -d)
trap 'rm -rf "$copy"' EXIT
git ls-files -z --cached --others --exclude-standard | tar -c --null --ignore-failed-read -T - | tar -x -C "$copy"
cd "$copy"
mvn --no-transfer-progress verify -Plint -DskipTests
