# shellcheck shell=bash
# Sourced by the scripts that compare the output of commands with a page of the manual.
# On the page "..." stands for any text, and ids, times and durations may differ.

# console_lines PAGE: the lines of its "console" blocks.
console_lines() { awk '/^```/ { inside = ($0 == "```console"); next } inside' "$1"; }

normalize() {
  sed -E 's/[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9:.]+Z/TIME/g; s/[0-9a-f]{16,}/ID/g; s/[0-9][0-9.]* ?m?s\b/DURATION/g; s/[[:space:]]+/ /g; s/^ //; s/ $//'
}

# printed LINE FILE: succeeds if a line of the output in that file matches.
printed() {
  local pattern
  pattern=$(normalize <<<"$1" | sed -E 's/[][\.^$*+?(){}|]/\\&/g; s/ ?(\\\.){3} ?/.*/g')
  normalize <"$2" | has_line -xE -- "$pattern"
}
