# shellcheck shell=bash
# Sourced by the scripts that compare the output of commands with a page of the manual.
# On the page "..." stands for any text, and ids, times and durations may differ.

# console_lines PAGE: the lines of its "console" blocks. One that ends with a backslash is joined to the next.
console_lines() { awk '/^```/ { inside = ($0 == "```console"); next } inside { if (sub(/ \\$/, "")) printf "%s", $0; else print }' "$1"; }

# section PAGE HEADING...: the text under those headings, each with its subsections.
section() {
  local heading
  for heading in "${@:2}"; do
    awk -v wanted="$heading" '/^```/ { fenced = !fenced }
      !fenced && /^#+ / { if (length($1) <= level) exit; if (substr($0, length($1) + 2) == wanted) level = length($1) }
      level; END { exit !level }' "$1" || fail "${1##*/} has no section '$heading'"
  done
}

normalize() {
  sed -E 's/[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9:.]+Z/TIME/g; s/[0-9a-f]{16,}/ID/g; s/[0-9][0-9.]* ?m?s\b/DURATION/g; s/[[:space:]]+/ /g; s/^ //; s/ $//'
}

# printed LINE FILE: succeeds if a line of the output in that file matches.
printed() {
  local pattern
  pattern=$(normalize <<<"$1" | sed -E 's/[][\.^$*+?(){}|]/\\&/g; s/ ?(\\\.){3} ?/.*/g')
  normalize <"$2" | has_line -xE -- "$pattern"
}

# follow_page PAGE: runs its commands in this shell and directory, and compares their output. VERBOSE=1 shows all output.
# In a "console" block, a line that starts with "$ " is a command, and each line after it must occur in that command's output.
# A command must exit with 0, unless "echo $?" follows it. The variables have a prefix, because the page sets its own.
follow_page() {
  local page_lines page_at page_line page_next page_status=0 page_commands=0 page_missing=0 page_output=${work:?}/page.output
  mapfile -t page_lines < <(console_lines "$1")
  for page_at in "${!page_lines[@]}"; do
    page_line=${page_lines[page_at]}
    if [ "$page_line" = '$ echo $?' ]; then
      echo "$page_status" >"$page_output"
    elif [[ $page_line == '$ '* ]]; then
      page_status=0 page_commands=$((page_commands + 1))
      say "${page_line#'$ '}"
      rm -f "$page_output" # A server that the page has started keeps writing to the old file.
      eval "${page_line#'$ '}" >"$page_output" 2>&1 </dev/null || page_status=$?
      [ -z "${VERBOSE:-}" ] || cat "$page_output"
      page_next=$(printf '%s\n' "${page_lines[@]:page_at+1}" | awk '/^\$ / && !seen++')
      [ "$page_status" -eq 0 ] || [ "$page_next" = '$ echo $?' ] || fail "exit $page_status: $(cat "$page_output")"
    elif [ -n "$page_line" ] && [ "$page_line" != ... ] && ! printed "$page_line" "$page_output"; then
      page_missing=$((page_missing + 1))
      say "NOT PRINTED: $page_line"
      cat "$page_output"
    fi
  done
  [ "$page_commands" -gt 0 ] || fail "${1##*/} has no commands"
  [ "$page_missing" -eq 0 ] || fail "$page_missing lines of ${1##*/} were not printed"
  say "all $page_commands commands of ${1##*/} printed what it shows"
}

# follow_sections PAGE HEADING...: follow_page for a part of a page, whose path starts at deploy/docs.
follow_sections() {
  section "${root:?}/deploy/docs/$1" "${@:2}" >"$work/${1##*/}"
  follow_page "$work/${1##*/}"
}

# Ada and Bo of the trial ring approve every request, until stop_approving. What they read goes to approvals.log.
start_approving() {
  local name id
  touch approving
  while [ -e approving ]; do
    sleep 2
    for name in ada bo; do
      for id in $(countersign inbox --card $name.card | awk '$2 == "open" { print $1 }'); do
        # The request may have ended since the list was made.
        countersign approve "$id" --card $name.card --yes || true
      done
    done
  done </dev/null >approvals.log 2>&1 &
  page_approvers=$!
}
stop_approving() {
  rm approving
  wait "$page_approvers"
}
