#!/usr/bin/env bash
# Measures every figure of docs/operate/performance.md in one run, which takes about 40 minutes on two cores. Run nothing else meanwhile.
# Arguments are parts (default: all). Needs what the scripts that it calls need. The part 'load' writes docs/images/load.svg.
# shellcheck source=deploy/acceptance/lib.sh
. "$(dirname "$0")/../lib.sh"
here=$root/deploy/acceptance/benchmarks
[ $# -gt 0 ] || set -- release coordinators load peers service acme formats fetch indexes

release() {
  bash "$here/ci-list.sh" &&
    TYPE=rsa FILES=1000 WARM=100 bash "$here/ci-list.sh" &&
    FILES=20 BYTES=50000000 WARM=2 bash "$here/ci-list.sh"
}
load() {
  "$countersign" up --machines --wait 600 &&
    "$countersign" lab bench --only cost,single,batch --rounds 1 --warm-up 1200 --count 300 --seconds 10 --plot "$work/load.svg" &&
    cp "$work/load.svg" "$root/deploy/docs/images"
}
measure() {
  case $1 in
    release) release ;;
    load) load ;;
    coordinators | peers | fetch | indexes) bash "$here/$1.sh" ;;
    service) ROUNDS=3 bash "$here/service.sh" ;;
    acme) CERTIFICATES=600 bash "$here/acme.sh" ;;
    formats) MIB=1024 bash "$here/formats.sh" ;;
    *) fail "there is no part '$1': see the head of this script" ;;
  esac
}

# A missing program would otherwise show only late in the run, and leave a hole in it.
declare -A programs=([peers]=cosign [service]='wrk vault' [acme]=pebble [formats]='rpmsign osslsigncode' [release]='jose gpg' [coordinators]=nft)
for part; do
  for program in ${programs[$part]:-}; do command -v "$program" >/dev/null || fail "the part '$part' needs $program: install it"; done
done

say "$(nproc) cores of$(grep -m 1 'model name' /proc/cpuinfo | cut -d: -f2), $(java -version 2>&1 | sed -n 1p), $("$countersign" --version)"
failed=()
for part; do
  echo "== $part, after $SECONDS s"
  measure "$part" || failed+=("$part")
  [ "$part" != load ] || "$countersign" down
done
[ ${#failed[@]} = 0 ] || fail "not measured: ${failed[*]}"
