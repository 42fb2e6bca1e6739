#!/usr/bin/env bash
# Makes a Debian root file system that hosts.sh boots, from this machine's Debian source, unless it is there. Prints its path.
#
#   hosts-root.sh plain     systemd and Java
#   hosts-root.sh ansible   also Ansible. The packages of the coordinators' database wait in apt's cache, since hosts reach no mirror.
set -euo pipefail
image=${HOSTS_IMAGES:-$(cd "$(dirname "$0")/../../.." && pwd)/target/hosts}/${1:?name an image}
options=('--include=systemd,systemd-sysv,dbus,sudo,default-jre-headless,libsodium23,openssl')
# shellcheck disable=SC2016 # For the hook.
[ "$1" = plain ] || options+=('--include=ansible-core,python3-apt,xz-utils' --skip=cleanup/apt
  '--customize-hook=chroot "$1" apt-get install --download-only --yes --no-install-recommends postgresql patroni python3-etcd etcd-server')
if [ ! -d "$image" ]; then
  suite=$(sed -n 's/^VERSION_CODENAME=//p' /etc/os-release)
  # shellcheck disable=SC2016 # A field of apt.
  mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Created-By: Packages' 'Origin: Debian' "Codename: $suite" | sed -n 1p)
  [ -n "$mirror" ] || { echo "apt knows no source of Debian $suite: run apt-get update" >&2 && exit 1; }
  mkdir -p "$(dirname "$image")"
  rm -rf --one-file-system "$image.new"
  unshare --mount mmdebstrap --quiet --mode=root --variant=apt --dpkgopt=force-unsafe-io "${options[@]}" "$suite" "$image.new" "deb $mirror $suite main" >&2
  mv "$image.new" "$image"
fi
echo "$image"
