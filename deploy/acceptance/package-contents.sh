# shellcheck shell=bash disable=SC2154
# Part of coordinator-5-packages.sh, which has unpacked the tarball under $work/opt and the Debian package under $work/deb.
unpacked=$(dirname "$(dirname "$installed")")

lintian --fail-on error "$root/deploy/target/countersign.deb" >"$work/lintian" 2>&1 || fail "lintian: $(grep '^E:' "$work/lintian")"

for jar in "$unpacked"/lib/*.jar; do
  case $jar in *-SNAPSHOT.jar) continue ;; esac
  grep -qxF "$(basename "${jar/%-native.jar/.jar}")" "$unpacked/THIRD-PARTY.txt" || fail "no licence notice for $(basename "$jar")"
done

links=0
for page in "$unpacked/README.md" "$unpacked"/docs/*.md; do
  while read -r link; do
    [ -e "$(dirname "$page")/$link" ] || fail "$(basename "$page") links to $link, which the package lacks"
    links=$((links + 1))
  done < <(grep -oE '\]\([^):#]+[)#]' "$page" | sed -E 's/^..(.*).$/\1/')
done
[ "$links" -gt 20 ] || fail "only $links links were found"
[ ! -e "$unpacked/countersign.jsa" ] || fail "--version waited for class data"

# Removal stops the units and an upgrade does not. The script runs against stand-ins for systemd.
dpkg-deb -e "$root/deploy/target/countersign.deb" "$work/control"
mkdir "$work/systemd"
sed -e "s#/run/systemd/system#$work/systemd#" -e "s#/usr/lib/#$work/deb/usr/lib/#" \
  -e "s#deb-systemd-invoke \(.*\) >/dev/null#echo \1#" "$work/control/prerm" >"$work/prerm"
[ "$(sh "$work/prerm" remove)" = 'stop countersign@*.service' ] || fail "removal leaves the units running"
[ -z "$(sh "$work/prerm" upgrade)" ] || fail "an upgrade stops the units"
say "lintian finds no error, every library has its notice, $links links lead somewhere, removal stops the units"
