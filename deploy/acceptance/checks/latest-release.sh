#!/usr/bin/env bash
# A program that follows the latest release's manual works with this build: the documented commands and options exist, the supported
# Java types are binary compatible (japicmp), and the tutorial's commands keep their exit codes.
# A break passes if this build's section of the release notes names it in a code span. It needs that release built.
#
#   RELEASES=FOLDER latest-release.sh [commands] [java] [tutorial]     # by default all three
# shellcheck source=deploy/acceptance/lib.sh
. "$(dirname "$0")/../lib.sh"
# shellcheck source=deploy/acceptance/library/releases.sh
. "$(dirname "$0")/../library/releases.sh"
released=$(realpath "${RELEASES:?name the folder with the built checkout $latest}/$latest")
export LC_ALL=C.UTF-8
cd "$work"

# Each of these prints the breaks, one in a line, by the name that the release notes must use.

# documented CHECKOUT: prints each COMMAND of its reference, and each COMMAND --OPTION of their synopses.
# A synopsis has only an option's short name, if there is one, so a first pass reads the long names from the tables.
documented() {
  local page=$1/deploy/docs/reference/cli.md
  awk 'NR == FNR { if (match($0, /^\| `-[A-Za-z], --[a-z-]+/)) long[substr($0, 5, 1)] = substr($0, 8, RLENGTH - 7); next }
    /^## countersign / { command = substr($0, 16); print command }
    /^```/ { synopsis = $0 == "```text" }
    synopsis && command {
      for (rest = $0; match(rest, /[[ (|]-[A-Za-z0-9-]+/); rest = substr(rest, RSTART + RLENGTH)) {
        option = substr(rest, RSTART + 1, RLENGTH - 1)
        if (option ~ /^--/) print command, option
        else for (letter in long) if (index(option, letter)) print command, long[letter]
      }
    }' "$page" "$page" | sort -u
}
broken_commands() {
  documented "$released" >before
  grep -qx 'sign --key' before || fail "the command reference of $latest cannot be read"
  documented "$root" | comm -23 before -
}

jars() { find "$1/deploy/target"/{lib,tools} -regextype egrep -regex '.*/(protocol|authorizing-agent|deploy)-[^/]*jar' | paste -sd';'; }
# It prints TYPE or TYPE.MEMBER. The last types are the extension points and the client that java-client.md names.
broken_java() {
  local types
  types=$(sed -n 's/^io\..*/&;&$*/p' "$released/deploy/docs/develop/supported-api.txt" | paste -sd';')
  types+=$(printf ';io.countersign.%s' agent.{AgentNode,ApproverCard,'ApprovalPolicy*',HostedAgent,OwnHand} deploy.client)
  mvn --quiet --file "$root/deploy/acceptance/release/japicmp.xml" "-Dmdep.outputFile=$work/japicmp" \
    org.apache.maven.plugins:maven-dependency-plugin:3.11.0:build-classpath >&2
  java -cp "$(cat japicmp)" japicmp.JApiCmp --old "$(jars "$released")" --new "$(jars "$root")" --include "$types" --exclude '*.internal' \
    -a protected --ignore-missing-classes --only-incompatible >compared
  # A line without a tab is a type. One with a tab and a mark is an incompatible change of it.
  awk '/^[-+*=]/ { type = $0; sub(/ +\([a-z ]*[^()]*\)$/, "", type); sub(/.*\./, "", type); gsub(/\$/, ".", type); gone = $2 == "REMOVED" }
    /^[-+*=]..[!*] REMOVED/ || /^[-+*=]..[!*].*\(<- / { print type }
    /^\t...[!*]/ && !gone {
      member = $0; sub(/\([^()]*\)$/, "", member); sub(/.* /, "", member)
      print type (/ (METHOD|FIELD): / ? "." member : "")
    }' compared | sort -u
}

# It prints the first command with another exit code than the tutorial shows, or than 0 where it shows none.
broken_tutorial() {
  local n commands wanted=()
  mapfile -t commands < <(awk '/^\$ / { print substr($0, 3); if ($0 == "$ echo $?") { getline; print } }' "$released/deploy/docs/start/tutorial.md")
  [ ${#commands[@]} -gt 8 ] || fail "the tutorial of $latest cannot be read"
  for n in "${!commands[@]}"; do
    [ "${commands[n]:-}" != 'echo $?' ] || { wanted[n - 1]=${commands[n + 1]} && unset 'commands[n]' 'commands[n + 1]'; }
  done
  mkdir -m 700 gnupg
  export PATH=$root/deploy/bin:$PATH GNUPGHOME=$work/gnupg
  for n in "${!commands[@]}"; do
    local got=0
    eval "${commands[n]}" >said 2>&1 </dev/null || got=$?
    [ "$got" -ne "${wanted[n]:-0}" ] || continue
    say "exit $got, want ${wanted[n]:-0}: $(tail -n 5 said)" >&2
    echo "${commands[n]#countersign }"
    break
  done
}

# shellcheck disable=SC2016 # The backticks are Markdown.
awk '/^## / { sections++ } sections == 1' "$root/deploy/docs/reference/release-notes.md" | { grep -o '`[^`]*`' || true; } | tr -d '`' >named
[ $# -gt 0 ] || set -- commands java tutorial
for part; do
  "broken_$part" >breaks
  # A command that is gone takes its options with it.
  awk 'FILENAME == "named" { named[$0]; next } { command = $0; sub(/ --.*/, "", command) }
    !($0 in named || command in named && command in gone) { print } { gone[$0] }' named breaks >unnamed
  [ ! -s unnamed ] || fail "the release notes do not name these breaks of release $latest: $(paste -sd, unnamed)"
  say "$part: $(wc -l <breaks) breaks of release $latest, each named in the release notes"
done
