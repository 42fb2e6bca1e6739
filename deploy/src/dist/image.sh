#!/usr/bin/env bash
# Makes deploy/target/countersign-image.tar, an image for `podman load` or `docker load`: a root file system of a few Debian packages, a Java
# runtime by jlink, and this program. Needs Debian with a JDK, and the tarball: mvn -Pdist -DskipTests package. No registry of images is asked.
# docs/setup/containers.md runs a site with it. A single node:
#   podman run --read-only --tmpfs /tmp --ulimit memlock=8388608 -v /var/lib/countersign/amber:/node --network host countersign
set -euo pipefail
target=$(cd "$(dirname "$0")/../../target" && pwd)
tarball=$(ls "$target"/countersign-*.tar.gz 2>/dev/null | head -1)
[ -n "$tarball" ] || { echo "no tarball in $target: mvn -Pdist -DskipTests package" >&2; exit 1; }
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
root="$work/root"
mkdir -p "$root" "$work/packages"

# What Java, libcrypto and the scripts need; ca-certificates are not among it, for a node trusts the ring's record alone.
packages="base-files busybox libc6 libgcc-s1 libstdc++6 zlib1g tzdata netbase perl-base libcrypt1"
if [ -n "$(apt-cache madison libssl3t64 2>/dev/null)" ]; then ssl=libssl3t64; else ssl=libssl3; fi
packages="$packages libsodium23 $ssl $(apt-cache depends --important "$ssl" | sed -n 's/^ *\(Pre\)\?Depends: \([a-z0-9]\)/\2/p')"
(cd "$work/packages" && apt-get download $(printf '%s\n' $packages | sort -u) >/dev/null)
for package in "$work"/packages/*.deb; do dpkg-deb -x "$package" "$root"; done
# Without libcrypto a device would not start. The image's loader must find all of it in the image.
libcrypto=$(find "$root" -name libcrypto.so.3 -print -quit)
loader=$(find "$root" -type f -name 'ld*.so.[0-9]' -print -quit)
if ! needed=$("$loader" --library-path "$(dirname "$libcrypto"):$(dirname "$loader")" --list "$libcrypto" 2>&1) ||
  grep -F ' => ' <<<"$needed" | grep -qvF " => $root/"; then
  printf 'libcrypto would not load in the image: add the packages of the libraries that lie outside %s to this script\n%s\n' "$root" "$needed" >&2
  exit 1
fi
jlink --add-modules java.se,jdk.crypto.cryptoki,jdk.httpserver,jdk.unsupported,jdk.net,jdk.zipfs --strip-debug --no-man-pages --no-header-files --compress zip-6 --output "$root/opt/java"
mkdir -p "$root/opt/countersign" "$root/node" "$root/tmp" "$root/etc"
tar -xzf "$tarball" -C "$root/opt/countersign" --strip-components 1
rm "$root"/opt/countersign/tools/deploy-lab-*.jar
busybox=$(find "$root" -type f -path '*/bin/busybox')
for applet in $("$busybox" --list); do [ -e "$root/bin/$applet" ] || ln -s "${busybox#"$root"}" "$root/bin/$applet"; done
[ -e "$root/bin/perl" ] || ln -s /usr/bin/perl "$root/bin/perl"
install -m 755 "$(dirname "$0")/site-node.sh" "$root/bin/site-node"
chmod 1777 "$root/tmp"
printf 'root:x:0:0::/:/none\ncountersign:x:10001:10001::/node:/none\n' >"$root/etc/passwd"
printf 'root:x:0:\ncountersign:x:10001:\n' >"$root/etc/group"

tar --sort=name --mtime=@0 --owner=0 --group=0 --numeric-owner --anchored --exclude=./node -cf "$work/layer.tar" -C "$root" .
# A new volume takes its owner from here.
tar --mtime=@0 --owner=10001 --group=10001 --numeric-owner -rf "$work/layer.tar" -C "$root" ./node
cat >"$work/config.json" <<JSON
{"architecture": "$(dpkg --print-architecture)", "os": "linux", "created": "1970-01-01T00:00:00Z",
 "config": {"User": "10001:10001", "WorkingDir": "/node", "Volumes": {"/node": {}},
  "Env": ["PATH=/opt/countersign/bin:/bin", "JAVA_HOME=/opt/java", "COUNTERSIGN_HOME=/node/home", "COUNTERSIGN_LOG_FORM=json", "LC_ALL=C.UTF-8", "MALLOC_ARENA_MAX=2"],
  "Entrypoint": ["/opt/countersign/bin/countersign"],
  "Cmd": ["node", "run", "--conf", "/node/node.conf"]},
 "rootfs": {"type": "layers", "diff_ids": ["sha256:$(sha256sum "$work/layer.tar" | cut -d' ' -f1)"]}}
JSON
printf '[{"Config": "config.json", "RepoTags": ["localhost/countersign:latest"], "Layers": ["layer.tar"]}]' >"$work/manifest.json"
tar --mtime=@0 --owner=0 --group=0 -cf "$target/countersign-image.tar" -C "$work" manifest.json config.json layer.tar
echo "$target/countersign-image.tar: $(du -h "$target/countersign-image.tar" | cut -f1)"
