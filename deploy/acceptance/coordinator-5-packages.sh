#!/usr/bin/env bash
# Issue 5, item 5, without the upgrade: a tarball and a Debian package are built and unpacked into folders; the tarball makes a ring, and one of its devices
# is started from the package by the command line of its systemd unit, and signs.
. "$(dirname "$0")/lib.sh"
(cd "$root" && mvn -q -B -Pdist -DskipTests package) >"$work/build.log" 2>&1 || fail "the build: $(tail -5 "$work/build.log")"
mkdir "$work/opt" "$work/deb"
tar -xzf "$root"/deploy/target/countersign-*.tar.gz -C "$work/opt"
dpkg-deb -x "$root/deploy/target/countersign.deb" "$work/deb"
dpkg-deb -f "$root/deploy/target/countersign.deb" Package Version Depends | sed 's/^/   | /'
installed=$(echo "$work"/opt/countersign-*/bin/countersign)
[ "$("$installed" --version)" = "$("$work/deb/usr/bin/countersign" --version)" ] || fail "two versions"
countersign=$installed
. "$(dirname "$0")/package-contents.sh"

unit="$work/deb/lib/systemd/system/countersign@.service"
command=$(sed -n 's/^ExecStart=//p' "$unit" | sed -e "s#^/#$work/deb/#" -e "s#/var/lib/countersign/%i#$nodes/amber#")
# shellcheck disable=SC2086
amber_signs_run_by $command
say "two of three devices signed, one of them run from the package by: $command"
