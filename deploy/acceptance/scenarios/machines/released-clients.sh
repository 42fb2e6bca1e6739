# shellcheck shell=bash disable=SC2154
# The command line of each release in $RELEASES works against a ring of this build, and this build prints every JSON field that it
# prints. So it does for the recorded fields of every release. FREEZE=1 records those of a release that has none.
# shellcheck source=deploy/acceptance/library/releases.sh
. "$scenarios/../library/releases.sh"

# fields_of PROGRAM TITLE ARGUMENT...: prints the path and type of every field of the answer.
fields_of() {
  # shellcheck disable=SC2016 # A jq program.
  local program='paths as $p | "\($title): \($p | map(if type == "number" then "[]" else . end) | join(".")) \(getpath($p) | type)"'
  "$1" "${@:3}" --format json 2>said | jq -r --arg title "$2" "$program" | grep . || fail "$1 ${*:3} failed, or printed no fields: $(excerpt said)"
}
# fields PROGRAM
fields() {
  {
    fields_of "$1" sign sign "$file" --mode serial --wait "$limit" --force
    fields_of "$1" 'verify --evidence' verify "$file" "$file.sig" --evidence "$file.evidence"
    fields_of "$1" 'verify --public-key' verify "$file" "$file.sig" --public-key "$public_key"
    fields_of "$1" 'key public' key public main
    fields_of "$1" 'admin record' admin record
    fields_of "$1" 'audit verify' audit verify "$nodes/amber"
    fields_of "$1" status status
    fields_of "$1" doctor doctor
  } >unsorted
  sort -u unsorted
}

[ -x "$(release "$latest")" ] || fail "the latest release is not built: there is no $(release "$latest")"
for version in "${releases[@]}"; do
  old=$(release "$version")
  [ -x "$old" ] || continue
  for mode in parallel serial; do
    file=$(document)
    must "$old" sign "$file" --mode $mode --evidence --wait "$limit"
    verifies "$file"
  done
  head -c 2000000 /dev/urandom >"$version"
  must "$old" sign "$version" --combine later --output "$version.bundle" --wait "$limit"
  must "$old" combine "$version.bundle" "$version"
  verifies "$version"

  fields "$old" >old.fields
  fields cs >new.fields
  none "fields that $version prints are gone" comm -23 old.fields new.fields
  [[ -z ${FREEZE:-} || -e $frozen/$version/fields.txt ]] || install -m 644 old.fields "$frozen/$version/fields.txt"
  say "the command line of $version works"
done

for version in "${releases[@]}"; do
  has "$frozen/$version/fields.txt" '^status: '
  none "recorded fields of $version are gone" comm -23 "$frozen/$version/fields.txt" new.fields
done
