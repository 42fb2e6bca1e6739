#!/usr/bin/env bash
# A benchmark, outside CI: sign beside openssl and cosign, as whole processes that take turns on a small file. Those two share one RSA-3072 key
# in a file, and ask nobody. Needs cosign 3 and no network. Arguments go to 'up'.
#
# A figure is the median of 11 runs. cosign's key is encrypted, and it uses no transparency log.
# shellcheck source=deploy/acceptance/lib.sh
. "$(dirname "$0")/../lib.sh"
command -v cosign >/dev/null || fail "cosign is missing: install release 3 and put it on the PATH"
rounds=${ROUNDS:-11}
cd "$work"
quietly() { "$@" >said 2>&1 || fail "$*: $(cat said)"; }

export COSIGN_PASSWORD=benchmark
quietly openssl genpkey -algorithm RSA -pkeyopt rsa_keygen_bits:3072 -out openssl.key
quietly openssl pkey -in openssl.key -pubout -out openssl.pub
quietly cosign import-key-pair --key openssl.key --output-key-prefix cosign
quietly "$countersign" up --machines --wait 600 "$@"
"$countersign" key public main >countersign.pub

by_countersign() { "$countersign" sign "$1"; }
by_openssl() { openssl dgst -sha256 -sign openssl.key -out "$1.sig" "$1"; }
by_cosign() { cosign sign-blob --key cosign.key --use-signing-config=false --tlog-upload=false --bundle "$1.bundle" "$1"; }

tools=(countersign openssl cosign)
TIMEFORMAT=%R
for round in $(seq 0 "$rounds"); do
  for tool in "${tools[@]}"; do
    file=$tool-$round
    echo "$file" >"$file"
    { time quietly "by_$tool" "$file"; } 2>>"$tool.times"
    [ "$tool" != cosign ] || jq -r .messageSignature.signature "$file.bundle" | base64 -d >"$file.sig"
    quietly openssl dgst -sha256 -verify "$tool.pub" -signature "$file.sig" "$file"
  done
done

say "$(openssl version); cosign $(cosign version --json | jq -r .gitVersion)"
for tool in "${tools[@]}"; do
  mapfile -t times < <(tail -n +2 "$tool.times" | sort -n) # Round 0 is a warm-up.
  say "$tool: ${times[rounds / 2]} s, median of $rounds from ${times[0]} to ${times[-1]}"
done
