#!/usr/bin/env bash
# A benchmark, outside CI: fetch gets and checks 1 GiB from a mirror on loopback, in 64 MiB of heap, against curl | sha256sum.
# Needs curl, python3 and 3 GiB of disk space.
#
# There are three rounds. fetch uses a delivery file, and also decrypts, writes and syncs the package. Java uses the processor's AES and
# SHA instructions, so a faster sha256sum than Debian 12's raises the ratio.
# shellcheck source=deploy/acceptance/lib.sh
. "$(dirname "$0")/../lib.sh"
cd "$work"
mkdir mirror
head -c 1G /dev/urandom >mirror/package
hash=$(sha256sum <mirror/package)
ring_java io.countersign.service.internal.link.Vendor mirror/package "${hash%% *}"
sync mirror/*
python3 -u -m http.server --bind 127.0.0.1 --directory "$work/mirror" 0 >server.log 2>&1 &
disown
until_true 30 grep -q port server.log
url=http://127.0.0.1:$(sed -n 's/.* port \([0-9]*\) .*/\1/p' server.log)

by_curl() { [[ $(curl -sS --noproxy '*' "$url/package" | sha256sum) == "$hash" ]]; }
by_fetch() {
  COUNTERSIGN_CLIENT_OPTS=-Xmx64m "$countersign" release fetch pump --delivery delivery --mirror "$url" --trust trust.jwks \
    --key terminal.key --cert terminal.pem -o bundle >fetch.log 2>&1
}
TIMEFORMAT='%R %U %S'
for _ in 1 2 3; do
  rm -f bundle
  { time by_curl; } 2>>curl.times || fail "curl got another package"
  { time by_fetch; } 2>>fetch.times || fail "$(cat fetch.log)"
done
for tool in curl fetch; do say "$tool, seconds elapsed, user and system: $(paste -sd ';' $tool.times)"; done
median() { sort -n "$1.times" | awk 'NR == 2 { print $1 }'; }
ratio=$(awk "BEGIN { printf \"%.2f\", $(median fetch) / $(median curl) }")
awk "BEGIN { exit !($ratio <= 2) }" || fail "fetch takes $ratio times as long, and may take 2"
say "fetch takes $ratio times as long"
