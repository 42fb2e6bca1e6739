#!/usr/bin/env bash
# arm64-root.sh DIRECTORY: unpacks Debian's Java and native libraries for arm64 there. This machine's own packages stay as they are.
set -euo pipefail
target=$(realpath -m "$1")
state=$(mktemp -d)
trap 'rm -rf "$state"' EXIT
chmod 755 "$state" # apt downloads as a user of its own.
mkdir -p "$state"/{lists,cache/archives}/partial "$state/root" "${target%/*}"
touch "$state/status"
apt=(apt-get -o APT::Architecture=arm64 -o APT::Architectures=arm64 -o "Dir::State::lists=$state/lists" -o "Dir::State::status=$state/status" -o "Dir::Cache=$state/cache")
"${apt[@]}" update
"${apt[@]}" install --yes --download-only --no-install-recommends openjdk-17-jre-headless libssl3 libsodium23 libargon2-1
for package in "$state"/cache/archives/*.deb; do dpkg-deb --extract "$package" "$state/root"; done
# An absolute link would lead to this machine's file.
find "$state/root" -lname '/*' | while read -r link; do ln -sfn "$target$(readlink "$link")" "$link"; done
mv -T "$state/root" "$target"
