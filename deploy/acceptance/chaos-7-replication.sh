#!/usr/bin/env bash
# The chaos drill with three coordinators that replicate their journal. Arguments are parts (default: all):
#   faults         FAULTS=13 faults, among them each kind below. The judge must find nothing. FULL=1: 100 faults, two at once, and long outages
#   NAME.patch     a bug of planted-replication. The drill injects the patch's '# Faults:', two or its '# Count:', and the judge must print each '# Finding:'
# Needs root, ip and nft: the nodes are in network namespaces. No disk image is mounted.
# shellcheck source=deploy/acceptance/lib.sh
. "$(dirname "$0")/lib.sh"
if [ "$(id -u)" != 0 ] || ! command -v nft >/dev/null || ! command -v ip >/dev/null; then
  say "SKIPPED: it needs root, ip and nft"
  exit 0
fi
planted=$root/deploy/acceptance/planted-replication
[ $# -gt 0 ] || set -- faults "$planted"/*.patch
say "seed $seed"

# drill LAUNCHER STATUS OPTION...
drill() {
  local got=0
  rm -rf "$work/out"
  "$1" lab drill chaos --coordinators 3 --clients 3 --output "$work/out" "${@:3}" >"$work/said" 2>"$work/talk" || got=$?
  [ "$got" = "$2" ] || fail "drill chaos exits with $got, want $2: $(tail -n 20 "$work/talk" "$work/said")"
}

faults() {
  local kinds=kill,pause,one-way,journal-full,torn-write,wipe,old-journal,kill-all,changed-byte,lost-file,full-election,full-repair kind
  local size=(--fault-count "${FAULTS:-13}" --minutes 20 --at-once 1 --lasting 5)
  [ "${FULL:-}" != 1 ] || size=(--fault-count "${FAULTS:-100}" --minutes 120)
  drill "$countersign" 0 --seed "$seed" --faults $kinds --documents 50 "${size[@]}"
  sed 's/^/   | /' "$work/said"
  for kind in ${kinds//,/ }; do
    grep -q "\"event\":\"fault\".*\"kind\":\"$kind\"" "$work/out/history.jsonl" || fail "there was no fault $kind"
  done
}

# build_with PATCH: copies the build to $work/build, and replaces the classes that the patch changes.
build_with() {
  local build=$work/build target=$work/build/deploy/target files
  rm -rf "$build"
  mkdir -p "$target" "$build/sources" "$build/classes"
  cp -a "$root/deploy/bin" "$build/deploy"
  cp -a "$root"/deploy/target/{deploy-*.jar,lib,tools,countersign.built} "$target"
  mapfile -t files < <(sed -n 's#^+++ b/##p' "$1")
  (cd "$root" && cp --parents "${files[@]}" "$build/sources")
  patch -d "$build/sources" -p1 --batch --quiet <"$1" || fail "$1 does not apply"
  javac -proc:none -nowarn -parameters -d "$build/classes" -cp "$(test_classpath)" "${files[@]/#/$build/sources/}"
  jar --update --file "$target"/lib/coordinator-*.jar -C "$build/classes" .
}

# hunt PATCH. With this seed, the first kill or one-way cut hits the serving coordinator, and the cut drops its own calls.
hunt() {
  local finding count
  count=$(sed -n 's/^# Count: //p' "$1")
  build_with "$1"
  drill "$work/build/deploy/bin/countersign" 6 --faults "$(sed -n 's/^# Faults: //p' "$1")" \
    --seed 6 --fault-count "${count:-2}" --documents 20 --minutes 20 --at-once 1 --lasting 8
  while read -r finding; do
    grep -q "^FOUND $finding" "$work/said" || fail "with ${1##*/} the judge does not find $finding: $(cat "$work/said")"
    say "${1##*/}: $(grep -m 1 "^FOUND $finding" "$work/said" | cut -c1-110)"
  done < <(sed -n 's/^# Finding: //p' "$1")
}

for part; do
  if [ "$part" = faults ]; then faults; else hunt "$planted/${part##*/}"; fi
done
