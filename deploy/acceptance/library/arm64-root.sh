#!/usr/bin/env bash
# arm64-root.sh DIRECTORY: unpacks Debian 13's Java and native libraries for arm64 there. This machine's own packages stay as they are.
set -euo pipefail
target=$(realpath -m "$1")
state=$(mktemp -d)
trap 'rm -rf "$state"' EXIT
chmod 755 "$state" # apt downloads as a user of its own.
mkdir -p "$state"/{lists,cache/archives}/partial "$state/root" "${target%/*}"
touch "$state/status"
# shellcheck disable=SC2016 # A field of apt.
mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Created-By: Packages' 'Origin: Debian' "Codename: $(sed -n 's/^VERSION_CODENAME=//p' /etc/os-release)" | sed -n 1p)
echo "deb $mirror trixie main" >"$state/sources.list"
apt=(apt-get -o "Dir::Etc::SourceList=$state/sources.list" -o Dir::Etc::SourceParts=- -o APT::Architecture=arm64 -o APT::Architectures=arm64 -o "Dir::State::lists=$state/lists" -o "Dir::State::status=$state/status" -o "Dir::Cache=$state/cache")
"${apt[@]}" update
"${apt[@]}" install --yes --download-only --no-install-recommends openjdk-25-jre-headless libssl3t64 libsodium23 libargon2-1
for package in "$state"/cache/archives/*.deb; do dpkg-deb --extract "$package" "$state/root"; done
ln -s usr/lib "$state/root/lib"
# An absolute link would lead to this machine's file.
find "$state/root" -lname '/*' | while read -r link; do ln -sfn "$target$(readlink "$link")" "$link"; done
mv -T "$state/root" "$target"
