#!/usr/bin/env bash
# Makes the Debian root file system that hosts.sh boots, from this machine's Debian source, unless it is there. Prints its path.
set -euo pipefail
image=${HOSTS_ROOT:-$(cd "$(dirname "$0")/../.." && pwd)/target/hosts-root}
if [ ! -d "$image" ]; then
  suite=$(sed -n 's/^VERSION_CODENAME=//p' /etc/os-release)
  # shellcheck disable=SC2016 # A field of apt.
  mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Created-By: Packages' 'Origin: Debian' "Codename: $suite" | sed -n 1p)
  [ -n "$mirror" ] || { echo "apt knows no source of Debian $suite: run apt-get update" >&2 && exit 1; }
  mkdir -p "$(dirname "$image")"
  rm -rf --one-file-system "$image.new"
  unshare --mount mmdebstrap --quiet --mode=root --variant=apt --dpkgopt=force-unsafe-io \
    --include=systemd,systemd-sysv,dbus,sudo,default-jre-headless,libsodium23,openssl "$suite" "$image.new" "deb $mirror $suite main" >&2
  mv "$image.new" "$image"
fi
echo "$image"
