#!/usr/bin/env bash
# Error Prone, NullAway, javac's warnings and Spotless accept the Java sources. They work on a copy, since other checks use this build.
#
# All sources of the commit below have passed. The linters read what has changed since, and every class that names a changed one.
# They read everything with FULL=1, without that commit, or if Maven's files have changed. Move it only to a commit that passes so.
# --list prints the sources that they would read.
set -euo pipefail
cd "$(dirname "$0")/../../.."
passed=043480539b81f5a702e465a661c2b3ea131bef5a

has_passed_commit() { git cat-file -e "$passed^{commit}" 2>/dev/null || git fetch --quiet origin "$passed"; }
files() { git -c core.quotePath=false ls-files --cached --others --exclude-standard -- "$@"; }
changed() {
  git -c core.quotePath=false diff --name-only --no-renames "$passed" -- "$@"
  git -c core.quotePath=false ls-files --others --exclude-standard -- "$@"
}
# Prints the sources whose classes name a changed class, or a class in a package whose annotations have changed.
dependents() {
  local names
  names=$(changed '*.java' | sed -n 's,.*/src/\(main\|test\)/java/\(.*\)\.java$,\2,p' | sed 's,package-info$,,')
  [ -z "$names" ] || { grep -rlF --include='*.class' -- "$names" "${classes[@]}" || true; } |
    sed -e 's,/target/classes/,/src/main/java/,' -e 's,/target/test-classes/,/src/test/java/,' -e 's,\(\$.*\)\?\.class$,.java,'
}

# Prints what the copy needs.
needed() {
  if [ -n "${FULL:-}" ] || ! has_passed_commit || [ -n "$(changed '*pom.xml' .mvn ':!deploy/docs')" ]; then
    files
  else
    [ -d deploy/target/test-classes ] || { echo "the classes are not built: run 'mvn package -DskipTests', or set FULL=1" >&2 && exit 1; }
    mapfile -t classes < <(compgen -G '*/target/*classes' && compgen -G 'deploy/*/target/*classes')
    { files ':!*.java' && changed '*.java' && dependents && printf '%s\n' "${classes[@]}"; } | sort -u
  fi
}
if [ "${1:-}" = --list ]; then
  needed | sed -n '/\.java$/p'
  exit
fi

copy=$(mktemp -d)
trap 'rm -rf "$copy"' EXIT
needed | tar -c --ignore-failed-read --warning=no-failed-read --verbatim-files-from -T - | tar -x -C "$copy"
cd "$copy"
echo "   $(find . -name '*.java' | wc -l) sources"
mvn --no-transfer-progress verify -Plint -DskipTests
