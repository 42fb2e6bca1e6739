#!/usr/bin/env bash
# A default ring, and one made by the released build with its erase-after of one day, keep their shares and sign after three days
# switched off and after a move to another host. Needs $RELEASES, libfaketime, and time and mount namespaces.
# Arguments: the rings to check, "default" or "released" (default: both).
# shellcheck source=deploy/acceptance/lib.sh
. "$(dirname "$0")/../lib.sh"

released=${RELEASES:?name the directory of the built releases}/0.1.0/deploy/bin/countersign
faketime=$(find /usr/lib /usr/lib64 /usr/local/lib -name libfaketimeMT.so.1 -print -quit 2>/dev/null || true)
[ -n "$faketime" ] || fail "libfaketime is missing: install the package libfaketime"
namespaces=(unshare --mount --time --fork)
[ "$(id -u)" -eq 0 ] || namespaces+=(--map-root-user)
"${namespaces[@]}" true || fail "this machine gives no time and mount namespaces"
day=86400

shares() { find "$COUNTERSIGN_HOME" -name '*.share' -exec sha256sum {} + | cut -d' ' -f1 | sort; }
# The payload of the mark that a device's guard left. base64 complains about the missing padding, and decodes it all the same.
payload() { cut -d. -f2 "$COUNTERSIGN_HOME/rings/local/nodes/$1/guard/mark.jws" | tr '_-' '/+' | base64 -d 2>/dev/null || true; }
mark() { payload amber | sed -n "s/.*\"$1\":\"\{0,1\}\([^\",}]*\).*/\1/p"; }

# all_heard: every device's mark names a source.
all_heard() {
  local device
  for device in amber basalt cobalt; do payload "$device" | has_line '"counters":{"' || return 1; done
}

# make_ring LAUNCHER [OPTION]: a ring with default guards that has heard its sources and is stopped.
make_ring() {
  "$1" up "${@:2}" --bits 2048 --devices 3 --threshold 2 2>"$work/up" || fail "up: $(cat "$work/up")"
  "$1" key public main >"$work/main.pem"
  until_true 30 all_heard
  "$1" down 2>"$work/down"
  shares >"$work/shares"
  [ -s "$work/shares" ] || fail "the ring has no shares"
}

# signs_later DAYS UPTIME_DAYS BOOT_ID: runs the ring with the date and the uptime so far ahead, signs, and stops it.
signs_later() {
  echo "$3" >"$work/boot_id"
  echo "signed $1 days later" >"$work/file"
  # shellcheck disable=SC2016
  "${namespaces[@]}" --boottime $(($2 * day)) bash -ec '
    mount --bind "$1/boot_id" /proc/sys/kernel/random/boot_id
    export LD_PRELOAD=$3 FAKETIME=+$4d FAKETIME_DONT_FAKE_MONOTONIC=1 FAKETIME_FORCE_MONOTONIC_FIX=0 NO_FAKE_STAT=1
    trap "\"$2\" down 2>\"$1/down\"" EXIT
    "$2" up 2>"$1/up"
    "$2" sign "$1/file" --force --wait 2m >/dev/null 2>"$1/sign"
    "$2" status --all >"$1/status"
  ' later "$work" "$countersign" "$faketime" "$1" || fail "$(cat "$work/up" "$work/sign" 2>&1)"
  openssl dgst -sha256 -verify "$work/main.pem" -signature "$work/file.sig" "$work/file" >/dev/null || fail "the signature is wrong"
  shares | cmp -s - "$work/shares" || fail "the shares have changed"
  [ "$(mark bootId)" = "$3" ] || fail "the device did not see the boot id"
  [ "$(mark bootMillis)" -gt $(($2 * day * 1000)) ] || fail "the device did not see the uptime"
  [ "$(mark wallMillis)" -gt $((($(date +%s) + $1 * day - 3600) * 1000)) ] || fail "the device did not see the date"
}

# survives NAME WARNINGS: both events for the ring in $COUNTERSIGN_HOME. WARNINGS is 1 if erasing is on, or 0.
survives() {
  local command
  signs_later 3 3 "$(cat /proc/sys/kernel/random/boot_id)"
  [ "$(grep -c 'alarm long-absence' "$work/status")" -eq 3 ] || fail "not every device raised an alarm: $(cat "$work/status")"
  for command in up status down; do
    [ "$(grep -c 'erasing is ON.*running for 1 day' "$work/$command" || true)" -eq "$2" ] || fail "$command: $(cat "$work/$command")"
  done
  say "$1 signs after three days switched off, and its devices raise an alarm"

  mv "$COUNTERSIGN_HOME" "$COUNTERSIGN_HOME-moved"
  COUNTERSIGN_HOME=$COUNTERSIGN_HOME-moved
  signs_later 3 400 "$(cat /proc/sys/kernel/random/uuid)"
  ! grep -q 'alarm long-absence' "$work/status" || fail "the uptime of the host was taken for an absence"
  say "$1 signs from another folder on a host with another boot id and 400 days of uptime"
}

[ $# -gt 0 ] || set -- default released
for ring; do
  COUNTERSIGN_HOME=$work/$ring
  case $ring in
    default)
      make_ring "$countersign" --machines
      survives "a default ring" 0
      ;;
    released)
      make_ring "$released"
      survives "a ring made by the released build" 1
      ;;
    *) fail "unknown ring '$ring': name default or released" ;;
  esac
done
