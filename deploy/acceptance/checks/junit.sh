#!/usr/bin/env bash
# The README's command for the unit and integration tests, as CI runs it beside a scenario. The checkout is built, so Maven leaves the jars as they are.
#
#   junit.sh              mvn verify -Pintegration
#   junit.sh slow         only the tests that are tagged slow
#   junit.sh newest-jdk   mvn verify -Pintegration on a copy of the sources, under the newest JDK in /usr/lib/jvm, or conda-forge's if none is 25 or later
set -euo pipefail
cd "$(dirname "$0")/../../.."
# shellcheck source=deploy/acceptance/library/jit.sh
. deploy/acceptance/library/jit.sh

installed_jdks() {
  local home
  for home in /usr/lib/jvm/*; do
    [ ! -x "$home/bin/javac" ] || echo "$(grep -oP '^JAVA_VERSION="\K\d+' "$home/release") $home"
  done
}

# Each further JVM would compile the same code again, so Failsafe's JVM runs the module's unit tests too.
options=('-Dsurefire.excludes=**/*' '-Dfailsafe.includes=**/*Test.java,**/*IT.java')
case "$*" in
  '') ;;
  slow) options+=(-Pfull -Dgroups=slow) ;;
  newest-jdk)
    read -r version JAVA_HOME < <(installed_jdks | sort -rn) || version=0
    if [ "$version" -lt 25 ]; then
      JAVA_HOME=$PWD/target/jdk/lib/jvm
      [ -d "$JAVA_HOME" ] || micromamba create --yes --prefix "$PWD/target/jdk" --channel conda-forge 'openjdk>=25'
    fi
    export JAVA_HOME PATH=$JAVA_HOME/bin:$PATH
    java -version
    # Here each plugin runs its own tests, as for a user. From JDK 25, the pom has their JVMs verify bytecode.
    options=("-Dcountersign.external=$PWD/../shared/external")
    copy=$(mktemp -d)
    trap 'rm -rf "$copy"' EXIT
    git ls-files -z --cached --others --exclude-standard | tar -c --ignore-failed-read --null -T - | tar -x -C "$copy"
    cd "$copy"
    ;;
  *) echo "usage: junit.sh [slow | newest-jdk]" >&2 && exit 2 ;;
esac
# Maven's several JVMs would otherwise starve the scenario, whose nodes have deadlines.
nice -n 3 mvn --no-transfer-progress verify -Pintegration "${options[@]}" -Dcountersign.ci=true -DforkCount=1 \
  "-Dtests.machine=${huge_pages[*]} ${early_jit[*]}"
