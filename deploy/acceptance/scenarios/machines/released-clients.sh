# shellcheck shell=bash disable=SC2154
# The command line of each release works against a ring of this build, and this build prints every JSON field that a release prints.

# same_fields ARGUMENT...: every field of the release's answer is in this build's, with the same type.
same_fields() {
  # shellcheck disable=SC2016 # A jq program.
  local fields='paths as $p | "\($p | map(if type == "number" then "[]" else . end) | join(".")) \(getpath($p) | type)"'
  "$old" "$@" --format json 2>said | jq -r "$fields" | sort -u >old.fields
  cs "$@" --format json 2>said | jq -r "$fields" | sort -u >new.fields
  [ -s old.fields ] || fail "$*: $version prints no fields"
  none "$*: fields of $version are gone" comm -23 old.fields new.fields
}

for version in 0.1.0 0.2.0; do
  old=$(release $version)
  for mode in parallel serial; do
    file=$(document)
    must "$old" sign "$file" --mode $mode --evidence --wait "$limit"
    verifies "$file"
  done
  head -c 2000000 /dev/urandom >$version
  must "$old" sign $version --combine later --output $version.bundle --wait "$limit"
  must "$old" combine $version.bundle $version
  verifies $version

  same_fields sign "$file" --mode serial --wait "$limit" --force
  same_fields verify "$file" "$file.sig" --evidence "$file.evidence"
  same_fields verify "$file" "$file.sig" --public-key "$public_key"
  same_fields key public main
  same_fields admin record
  same_fields audit verify "$nodes/amber"
  same_fields status
  same_fields doctor
done
