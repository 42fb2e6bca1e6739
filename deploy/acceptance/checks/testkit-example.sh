#!/usr/bin/env bash
# The project docs/examples/testkit passes outside the checkout, and fails as docs/develop/java-client.md says.
#
# The built jars go into a temporary repository. Its other groups are links into the user's, which so gets none of our snapshots.
# MAVEN_REPOSITORY names the user's, if it is not in ~/.m2.
set -euo pipefail
shopt -s nullglob
root=$(cd "$(dirname "$0")/../../.." && pwd)
cache=$(realpath -m "${MAVEN_REPOSITORY:-$HOME/.m2/repository}")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"

fail() { echo "$1" >&2 && exit 1; }
# Prints the text of a pom's elements with this name and indentation.
element() { sed -n "s,^$1\(.*\)</.*,\1,p" "$2/pom.xml"; }
run_tests() { mvn --batch-mode --no-transfer-progress "-Dmaven.repo.local=$work/repository" test >maven.log 2>&1; }

mkdir -p repository/io/countersign
for group in "$cache"/* "$cache"/io/*; do
  link=repository/${group#"$cache"/}
  [ -e "$link" ] || ln -s "$group" "$link"
done
version=$(element '  <version>' "$root")
for module in . $(element '    <module>' "$root"); do
  artifact=$(element '  <artifactId>' "$root/$module")
  place=repository/io/countersign/$artifact/$version
  install -D -m 644 "$root/$module/pom.xml" "$place/$artifact-$version.pom"
  [ "$module" = . ] || cp "$root/$module/target/$artifact-$version.jar" "$place" ||
    fail "the jars are not built: run 'mvn package -DskipTests'"
done

cp -r "$root/deploy/docs/examples/testkit" project
cd project
example=src/test/java/LoseADeviceTest.java
if ! run_tests || ! grep 'Tests run: 1, Failures: 0, Errors: 0, Skipped: 0$' maven.log; then
  cat maven.log
  fail "the example does not pass"
fi

sed -i 's/ring.judge(.*/ring.judge(Duration.ofSeconds(3));/; s/ring.cut(.*/& ring.cut("device-2");/' "$example"
if run_tests || ! grep -m 1 '^LOST ' maven.log; then
  cat maven.log
  fail "the judge does not report a lost request when two of three devices are cut off"
fi
