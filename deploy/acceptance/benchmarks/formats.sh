#!/usr/bin/env bash
# A benchmark, outside CI: sign --as on a file of nearly 2 GiB, in the command's usual heap, beside the stock tool with a key in a file.
# Arguments are rows: rpm, authenticode, cms (default: all). MIB and ROUNDS set the size and the runs. Needs rpm, gpg, osslsigncode and 10 GiB of disk.
#
# Keys have 2048 bits, and the ring is 2-of-3 in one process. A figure is a median, and includes syncing the result. rpmsign changes a few
# bytes in place, while sign writes a copy and verifies it. The stock verifier judges each format's last result.
# shellcheck source=deploy/acceptance/lib.sh
. "$(dirname "$0")/../lib.sh"
# shellcheck source=deploy/acceptance/library/rpm.sh
. "$root/deploy/acceptance/library/rpm.sh"
rounds=${ROUNDS:-3}
[ $# -gt 0 ] || set -- rpm authenticode cms
cd "$work"
quietly() { "$@" >said 2>&1 || fail "$*: $(cat said)"; }

export GNUPGHOME=$work/gnupg
mkdir -m 700 gnupg
quietly gpg --batch --passphrase '' --quick-gen-key local@example.org rsa2048 sign never
quietly openssl req -x509 -newkey rsa:2048 -nodes -keyout local.key -subj /CN=Local -out local.crt
quietly "$countersign" up --machines --one-process --devices 3 --threshold 2 --bits 2048 --heartbeat-sources 0 --wait 600
quietly "$countersign" key public main -o main.pem
quietly "$countersign" key public main --as openpgp --user-id ring@example.org -o main.asc
quietly openssl x509 -new -force_pubkey main.pem -subj /CN=Ring -CA local.crt -CAkey local.key -extfile <(echo extendedKeyUsage=codeSigning) -out main.crt
head -c "${MIB:-2040}M" /dev/zero | openssl enc -aes-128-ctr -K "$(printf %032d 0)" -iv "$(printf %032d 0)" >payload

make_rpm() { PAYLOAD=payload make_rpms . 1 && mv widget-*.rpm input; }
stock_rpm() { rpmsign -D "__gpg $(command -v gpg)" -D '_gpg_name local@example.org' --addsign input && sync input; }
ring_rpm() { "$countersign" sign input --as rpm -o signed; }
check_rpm() { rpm_accepts main.asc signed; }

make_authenticode() { cat "$root/deploy/admin/src/test/resources/io/countersign/client/internal/formats/boot.efi" payload >input; }
stock_authenticode() { osslsigncode sign -h sha256 -certs local.crt -key local.key -in input -out signed && sync signed; }
ring_authenticode() { "$countersign" sign input --as authenticode --certificate main.crt -o signed; }
check_authenticode() { osslsigncode verify -CAfile local.crt -in signed; }

make_cms() { ln payload input; }
stock_cms() { openssl cms -sign -binary -noattr -nocerts -signer local.crt -inkey local.key -outform DER -in input -out signed && sync signed; }
ring_cms() { "$countersign" sign input --as cms --no-attributes --certificate main.crt -o signed; }
check_cms() { openssl cms -verify -binary -noverify -certfile main.crt -inform DER -in signed -content input -out /dev/null; }

median() { sort -n "$1" | sed -n "$((rounds / 2 + 1))p"; }
TIMEFORMAT=%R
for format; do
  rm -f input ./*.times
  quietly "make_$format"
  sync input payload
  for _ in $(seq "$rounds"); do
    for tool in stock ring; do
      rm -f signed
      { time quietly "${tool}_$format"; } 2>>"$tool.times"
    done
  done
  quietly "check_$format"
  ratio=$(awk "BEGIN { printf \"%.2f\", $(median ring.times) / $(median stock.times) }")
  say "$format: $ratio times the stock tool's time; seconds: $(paste -sd ' ' ring.times), against $(paste -sd ' ' stock.times)"
done
