#!/usr/bin/env bash
# A benchmark, outside CI: a release as docs/guides/sign-a-release-from-ci.md makes it. Needs jose, jq, gpg and gpgv.
# A CI job asks with a signing list, two people compare and approve, the job collects, and 'verify --list' checks the result.
# The ring is the recommended one, as 'up --formats openpgp --coordinators 3' makes it, with a process for each node and a locked key.
#   FILES   the number of files in each round (default: "10 1000 1000 1000")
#   BYTES   the size of each file (default: 20000)
#   TYPE    of the key: ed25519 (default) or rsa
#   WARM    the number of files that warm the nodes up (default: 1000)
#   UP      further options of 'up'
#
# In each round, gpg then signs the same files. It is started for each, and has a local key of the same type without a passphrase.
# A time is that of whole commands. An unsigned file is a failure, and a missed goal is not.
# shellcheck source=deploy/acceptance/scenarios/library.sh
. "$(dirname "$0")/../scenarios/library.sh"
unset COUNTERSIGN_CLIENT_OPTS COUNTERSIGN_JAVA_OPTS NODE_JIT
read -ra options <<<"${UP:-}"
approvers='ada alan' connection=$work/people/ring.connection
declare -A took
mkdir "$work"/{step,people,gnupg}
cd "$work/step"
export GNUPGHOME=$work/gnupg

make_ring() {
  must "$countersign" up --formats openpgp --coordinators 3 --wait 600 --type "${TYPE:-ed25519}" "${options[@]}"
  cp "$COUNTERSIGN_HOME"/people/local/*.{card,pin} "$work/people"
  share_connection
  gpg --dearmor <keys/packages.asc >keys.gpg
  must jose jwk gen -i '{"alg": "RS256", "kid": "trial"}' -o issuer.key
  must jose jwk pub --set -i issuer.key -o issuer.jwks
  approved member add-requester pipeline --key packages --yes \
    --no-oidc-bind-key --oidc-issuer https://localhost --oidc-keys issuer.jwks --oidc-claim repository=acme/app
  share_connection
  jq -n --arg aud "countersign:$(fingerprint amber)" '{$aud, iss: "https://localhost", repository: "acme/app", iat: (now | floor), exp: (now + 7200 | floor)}' |
    jose jws sig -I- -k issuer.key -s '{"protected": {"kid": "trial"}}' -c -o job.token
}

# make_files COUNT: new files, laid out as in a Maven repository. Sets the array $inputs.
make_files() {
  local n folder
  rm -rf dist signed evidence
  inputs=()
  for n in $(seq "$1"); do
    folder=dist/org/example/example-platform-module-$n/2.4.0
    mkdir -p "$folder"
    inputs+=("$folder/example-platform-module-$n-2.4.0-sources.jar")
    head -c "${BYTES:-20000}" /dev/urandom >"${inputs[-1]}"
  done
}

# timed NAME COMMAND...: keeps the seconds in ${took[NAME]}.
timed() {
  local began=$EPOCHREALTIME
  "${@:2}"
  took[$1]=$(figure "$EPOCHREALTIME - $began")
}
figure() { awk "BEGIN { printf \"%.2f\", $1 }"; }
bytes() { find "$@" -type f -printf '%s\n' | awk '{ sum += $1 } END { printf "%.0f", sum }'; }
job() { env -u COUNTERSIGN_RING "$countersign" sign "$@" --connection "$connection" --oidc-token-file job.token; }
# The job asks, people approve, and the job collects.
signed() {
  local id name
  timed ask says '[45]' '' job --list signing.conf --wait 0
  id=$(grep -oE '\b[0-9a-f]{64}\b' said | tail -n 1)
  for name in $approvers; do
    timed approve must "$countersign" approve "$id" --document dist --yes \
      --card "$(card_of "$name")" --pin-file "$work/people/$name.pin" --connection "$connection"
  done
  timed collect must job --list signing.conf --wait 1800
}
gpgv_accepts() {
  local file
  for file in "${inputs[@]}"; do must gpgv --keyring ./keys.gpg "signed/${file#dist/}.asc" "$file"; done
}
make_gpg_key() {
  local algorithm=ed25519
  [ "${TYPE:-}" != rsa ] || algorithm=rsa3072
  must gpg --batch --passphrase '' --quick-generate-key local@example.org $algorithm sign
}
gpg_signs() {
  local file
  for file in "${inputs[@]}"; do must gpg --batch --armor --detach-sign "$file"; done
}

# round COUNT
round() {
  local before
  make_files "$1"
  before=$(bytes "$nodes")
  signed
  timed gpg gpg_signs
  timed verify must "$countersign" verify --list signing.conf --ring "$connection" --require compared=2
  timed gpgv gpgv_accepts
  say "$1 files:"
  say "  collect: $(figure "${took[collect]} / ${took[gpg]}") times gpg with a local key (goal 0.5 for 1,000); ${took[collect]} s against ${took[gpg]} s"
  say "  ask: ${took[ask]} s; approve: ${took[approve]} s"
  say "  verify: $(figure "${took[verify]} / ${took[gpgv]}") times gpgv; ${took[verify]} s against ${took[gpgv]} s"
  say "  evidence: $(($(bytes evidence) / $1)) bytes a file (goal 500 for 1,000)"
  say "  the nodes' disks: $(figure "($(bytes "$nodes") - $before) / 1024 / $1") KiB a file"
}

make_ring
make_gpg_key
printf 'from = dist\nsign = [{ files = "**/*.jar", as = openpgp, key = packages }]\n' >signing.conf
[ "${WARM:-1000}" = 0 ] || { make_files "${WARM:-1000}" && signed; }
for count in ${FILES:-10 1000 1000 1000}; do round "$count"; done
