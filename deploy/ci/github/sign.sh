#!/usr/bin/env bash
# Runs one step of action.yml. The client fetches the job's token itself, so this script never holds it.
set -euo pipefail
exec 2>&1

fail() {
  printf 'countersign: %s\n' "$1"
  exit "${2:-1}"
}

# Bash 3 must be able to read the script as far as this check.
system=$(uname)
[ "$system" = Linux ] || fail "this Action runs only on Linux, and this runner has $system: pass the files in an artifact to a job with 'runs-on: ubuntu-latest'"
mapfile -d '' </dev/null 2>/dev/null || fail "this Action needs bash 4.4 or later, and this runner has $BASH_VERSION: install a newer one in an earlier step"
for tool in curl jq unzip; do
  command -v "$tool" >/dev/null || fail "this runner lacks $tool: install it in an earlier step"
done
{ realpath --zero . && xargs --null --no-run-if-empty </dev/null && find . -maxdepth 0 -printf ''; } >/dev/null 2>&1 ||
  fail "this Action needs GNU's coreutils and findutils: install them in an earlier step"

install_client() {
  local url=${SIGN_CLIENT_URL:-${COUNTERSIGN_CLIENT_URL:-}} pinned=${SIGN_CLIENT_SHA256:-${COUNTERSIGN_CLIENT_SHA256:-}} actual
  [[ -n $url && $pinned =~ ^[[:xdigit:]]{64}$ ]] || fail "set client-url to the client archive's address, and client-sha256 to its 64 hexadecimal digits"
  curl --fail --silent --show-error --location --globoff --retry 3 --output "$scratch/client.zip" --url "$url" ||
    fail 'the client could not be downloaded: check client-url'
  actual=$(sha256sum <"$scratch/client.zip" | cut -c1-64)
  [ "$actual" = "${pinned,,}" ] || fail "the download has the SHA-256 $actual, not the pinned one, and was not run: check client-url and client-sha256"
  unzip -q "$scratch/client.zip" -d "$scratch"
  # The build may have selected an older Java than the client needs. Hosted runners name their others.
  export JAVA_HOME=${JAVA_HOME_25_X64:-${JAVA_HOME:-}}
}

countersign() { sh "$scratch"/countersign-client-*/bin/countersign "$@"; }

# summarize TITLE [FILTER]: appends to the job's summary. Markdown is not parsed in one line of HTML.
# The detail may have a line for each file, and GitHub drops a summary of over 1 MiB.
summarize() {
  jq -r --arg title "$1" '["<h3>\($title)</h3>", @html "<p>\(.detail // .error | if length > 4000 then .[:4000] + "... The log has the rest." else . end)</p>", '"${2:-empty}"'] | add | gsub("[\r\n]"; " ") + "\n"' \
    "$result" >>"$GITHUB_STEP_SUMMARY"
}

summarize_pending() {
  summarize 'Waiting for approval' '(.links[] | @html "<p><a href=\"\(.)\">Approve in the console</a></p>"),
    if .laterRound then
      @html "<p>Unpack the artifact <code>\(env.SIGN_ARTIFACT)</code>, and put its <code>\(.from)</code> into <code>DIR/signed</code>, where DIR has your own build. To approve in a terminal:</p>",
      @html "<pre>countersign approve \(.id) --document DIR</pre>"
    else
      @html "<p>Rebuild the files, or unpack the artifact <code>\(env.SIGN_ARTIFACT)</code>. To approve in a terminal:</p>",
      @html "<pre>countersign approve \(.id) --document \(.from | @sh)</pre>"
    end'
}

# Repeats the client's warnings in the summary, because few people read the log of a job that passed.
summarize_warnings() {
  grep '^warning: ' "$log" >"$scratch/warnings" || return 0
  jq -Rnr '[inputs] | unique | "<h3>Warnings: \(length)</h3>" + (.[:20] | map(@html "<p>\(.[:1000])</p>") | add | gsub("\r"; " ")) + "\n"' \
    "$scratch/warnings" >>"$GITHUB_STEP_SUMMARY"
  echo "::warning title=Countersign::The release has warnings: read the job's summary."
}

# each COMMAND...: runs it with the NUL-terminated paths of standard input, in as few calls as the system allows.
each() { xargs --null --no-run-if-empty "$@"; }
# paths FILTER [RESULT]: prints those paths of the result, relative to the workspace and NUL-terminated.
paths() { jq -j "[$1]"' | unique[] + "\u0000"' "${2:-$result}" | each realpath --zero --canonicalize-missing --no-symlinks --relative-to=. --; }

# Copies the listed files, the pending state and the ids of earlier rounds. The rest of the workspace may hold secrets.
# A second round also carries the first one's results, but not its evidence, which names people.
stage_artifact() {
  local path listed
  if [ -n "$SIGN_AFTER" ]; then paths '.from, .pending'; else paths '.files[].file, .pending'; fi >"$scratch/listed"
  mapfile -d '' listed <"$scratch/listed"
  for path in "${listed[@]}" "$(paths .evidence | tr -d '\0')"/*.release; do
    [ -e "$path" ] || continue
    [[ $path != ../* ]] || fail "$path is outside the workspace, so no artifact can carry it: change $SIGN_LIST"
    printf '%s\0' "$path" >&3
  done 3>"$scratch/carried"
  mkdir "$scratch/staged"
  each cp --recursive --dereference --parents --target-directory="$scratch/staged" -- <"$scratch/carried"
  find "$scratch/staged" -type f -perm -u+x -printf '%P\0' >"$scratch/$executables"
  [ ! -s "$scratch/$executables" ] || mv "$scratch/$executables" "$scratch/staged"
  echo "staged=$scratch/staged" >>"$GITHUB_OUTPUT"
}

# take_artifact DIRECTORY: adds its files to the workspace. The job that made them is not trusted, so none may replace a file.
take_artifact() {
  local path brought
  local -A modes=()
  rm -rf "$scratch/taken"
  mv "$RUNNER_TEMP/$1" "$scratch/taken"
  if [ -f "$scratch/taken/$executables" ]; then
    while IFS= read -r -d '' path; do modes[./$path]=755; done <"$scratch/taken/$executables"
    rm "$scratch/taken/$executables"
  fi
  mapfile -d '' brought < <(find "$scratch/taken" -type f -printf '%P\0')
  taken+=("${brought[@]}")
  for path in "${brought[@]}"; do
    [[ /$path != */.git/* ]] || fail "the artifact holds $path, which belongs to Git: check the job that asked" 6
    if [[ -e $path || -L $path ]]; then
      cmp -s "$scratch/taken/$path" "./$path" || fail "the artifact would replace $path: build into files that the repository lacks" 6
    else
      install -D --mode="${modes[./$path]:-644}" "$scratch/taken/$path" "./$path"
    fi
  done
}

# Fails if the artifact brought more than stage_artifact copies, since a later step might run or publish such a file.
# The first round's results are left to verify.
require_only_listed() {
  local path folder folders=() evidence
  local -A named=()
  while IFS= read -r -d '' path; do named[$path]=1; done < <(paths '.files[].file' && [ -n "$SIGN_AFTER" ] && paths '.files[].file' "$first")
  mapfile -d '' folders < <(paths .pending && [ -n "$SIGN_AFTER" ] && paths '.pending, .to' "$first")
  evidence=$(paths '.evidence + "/.release"' | tr -d '\0')
  for path in "${taken[@]}"; do
    for folder in "${folders[@]}"; do [[ $path != "$folder"/* ]] || continue 2; done
    [[ -n ${named[$path]:-} || $path == "${evidence%.release}"*.release ]] ||
      fail "the artifact holds $path, which $SIGN_LIST does not name: check the job that asked" 6
  done
}

# sign LIST [OPTION...]
sign() { countersign sign "--list=$1" "--connection=$SIGN_CONNECTION" "--valid-for=$SIGN_VALID_FOR" "--wait=$wait" --format=json "${@:2}"; }

# verify LIST
verify() {
  local demand demands=("repository=$GITHUB_REPOSITORY" "commit=$GITHUB_SHA")
  [[ $GITHUB_REF != refs/tags/* ]] || demands+=("tag=${GITHUB_REF#refs/tags/}")
  while read -r demand; do
    [ -z "$demand" ] || demands+=("$demand")
  done <<<"$SIGN_REQUIRE"
  countersign verify "--list=$1" "--ring=$SIGN_CONNECTION" "${demands[@]/#/--require=}" 2>&1 | tee -a "$log"
}

scratch=$(mktemp -d "$RUNNER_TEMP/countersign.XXXXXXXXXXXXXXXX")
result=$scratch/result.json
first=$scratch/first.json
taken=()
log=$scratch/client.log
touch "$log"
# An artifact loses file modes, so this file in it names the programs.
executables=.countersign-executables
# The runner would obey a workflow command in a file's name or an approver's comment.
echo "::stop-commands::${scratch##*.}"
trap 'echo "::${scratch##*.}::"; summarize_warnings' EXIT

case $SIGN_STEP in
  ask) wait=0 ;;
  collect) wait=$SIGN_WAIT ;;
  *) fail "step is '$SIGN_STEP': set it to ask or collect" ;;
esac
[ -n "${ACTIONS_ID_TOKEN_REQUEST_URL:-}" ] || fail "this job cannot get a token: add 'id-token: write' to its permissions"
install_client
[ "$SIGN_STEP" = ask ] || take_artifact countersign-artifact
if [[ $SIGN_STEP == collect && -n $SIGN_AFTER ]]; then
  take_artifact countersign-after-artifact
  # This keeps the results that the artifact has brought, and fetches their evidence. Its warnings were shown when it was first collected.
  sign "$SIGN_AFTER" >"$first" 2>"$scratch/first.log" || {
    status=$?
    cat "$scratch/first.log" "$first"
    fail "the first round, $SIGN_AFTER, could not be collected again: see above" "$status"
  }
fi

status=0
sign "$SIGN_LIST" ${SIGN_NOTE:+"--note=$SIGN_NOTE"} 2>&1 >"$result" | tee -a "$log" || status=$?
if [[ $status != [045] ]]; then
  cat "$result"
  summarize 'Not signed'
  exit "$status"
fi
jq -r '"id=\(.id)"' "$result" >>"$GITHUB_OUTPUT"
[ "$status" -eq 0 ] || summarize_pending

if [ "$SIGN_STEP" = ask ]; then
  stage_artifact
else
  [ "$status" -eq 0 ] || fail 'the release is still pending: run this job again when people have approved and the devices are up' "$status"
  require_only_listed
  [ -z "$SIGN_AFTER" ] || verify "$SIGN_AFTER"
  verify "$SIGN_LIST"
  summarize 'Signed and verified'
fi
