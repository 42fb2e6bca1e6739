#!/usr/bin/env bash
# Makes a Debian root file system that hosts.sh boots, from this machine's Debian source, unless it is there. Prints its path.
#
#   hosts-root.sh plain     systemd and Java
#   hosts-root.sh ansible   also Ansible. Hosts reach no mirror, so apt's source is a folder with what the role installs.
#
# HOSTS_SUITE names another release of Debian than this machine's, such as trixie.
set -euo pipefail
own_suite=$(sed -n 's/^VERSION_CODENAME=//p' /etc/os-release)
suite=${HOSTS_SUITE:-$own_suite}
image=${HOSTS_IMAGES:-$(cd "$(dirname "$0")/../../.." && pwd)/target/hosts}/${1:?name an image}-$suite-java25
options=('--include=systemd,systemd-sysv,dbus,passwd,sudo,libsodium23,openssl')
if [ "$suite" != bookworm ]; then
  options+=(--include=openjdk-25-jre-headless)
else
  # Debian 12 has no Java 25, so its hosts get this machine's, as a package like those of other vendors.
  # shellcheck disable=SC2016 # For the hook.
  options+=('--customize-hook=set -e
    package=$1/tmp/java && mkdir -p "$package/DEBIAN" "$package/usr/bin" "$package/usr/lib/jvm"
    jlink --add-modules java.se,jdk.charsets,jdk.crypto.cryptoki,jdk.httpserver,jdk.jartool,jdk.jcmd,jdk.localedata,jdk.management,jdk.naming.dns,jdk.net,jdk.security.auth,jdk.unsupported,jdk.zipfs \
      --generate-cds-archive --output "$package/usr/lib/jvm/java-25"
    for program in java keytool jarsigner; do ln -s "../lib/jvm/java-25/bin/$program" "$package/usr/bin"; done
    printf "%s\n" "Package: java-25" "Version: 25" "Architecture: all" "Provides: java25-runtime-headless" "Maintainer: nobody" "Description: Java" >"$package/DEBIAN/control"
    chmod -R a+rX "$package" && dpkg-deb -Znone --build "$package"
    chroot "$1" dpkg --install /tmp/java.deb && rm -r "$package" "$package.deb"')
fi
# shellcheck disable=SC2016 # For the hook.
[ "$1" = plain ] || options+=('--include=ansible-core,python3-apt,xz-utils' '--customize-hook=set -e
  mkdir -p "$1/srv/mirror/partial"
  chroot "$1" apt-get install --download-only -qq --no-install-recommends -o Dir::Cache::archives=/srv/mirror \
    libargon2-1 postgresql patroni python3-etcd etcd-server
  (cd "$1/srv/mirror" && apt-ftparchive packages . >Packages)
  echo "deb [trusted=yes] file:/srv/mirror ./" >"$1/etc/apt/sources.list"')
if [ ! -d "$image" ]; then
  # shellcheck disable=SC2016 # A field of apt.
  mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Created-By: Packages' 'Origin: Debian' "Codename: $own_suite" | sed -n 1p)
  [ -n "$mirror" ] || { echo "apt knows no source of Debian $own_suite: run apt-get update" >&2 && exit 1; }
  mkdir -p "$(dirname "$image")"
  rm -rf --one-file-system "$image.new"
  unshare --mount mmdebstrap --quiet --mode=root --variant=apt --dpkgopt=force-unsafe-io "${options[@]}" "$suite" "$image.new" "deb $mirror $suite main" >&2
  mv "$image.new" "$image"
fi
echo "$image"
