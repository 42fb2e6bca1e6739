#!/usr/bin/env bash
# A benchmark, outside CI: a release as docs/guides/sign-a-release-from-ci.md makes it. Needs jose, jq, gpg and gpgv.
# A CI job asks with a signing list, two people compare and approve, the job collects, and 'verify --list' checks the result.
# The ring is the recommended one, as 'up --formats openpgp --coordinators 3' makes it, with a process for each node.
#   FILES   the numbers of files (default: "100 1000")
#   BYTES   the size of each file (default: 20000)
#   FORMS   'each' for a file of evidence for each signature, 'one' for one in all (default: "each one")
#   TYPE    of the keys: ed25519 (default) or rsa
#   WARM    the number of files that warm the nodes up (default: 200)
#   UNLOCK  'request' locks the keys
#   UP      further options of 'up'
#
# Signing is compared with the same job's plain batch of as many raw files, without evidence, under a key without limits.
# It is also compared with gpg, which is started for each of the same files, and has a local key of the same type without a passphrase.
# A time is that of whole commands. An unsigned file is a failure, and a missed goal is not.
# shellcheck source=deploy/acceptance/scenarios/library.sh
. "$(dirname "$0")/../scenarios/library.sh"
unset COUNTERSIGN_CLIENT_OPTS COUNTERSIGN_JAVA_OPTS NODE_JIT
read -ra options <<<"${UP:-}"
read -ra key_options <<<"--type ${TYPE:-ed25519} ${UNLOCK:+--unlock $UNLOCK}"
approvers='ada alan' connection=$work/people/ring.connection
declare -A took
mkdir "$work"/{step,people,gnupg}
cd "$work/step"
export GNUPGHOME=$work/gnupg

make_ring() {
  must "$countersign" up --formats openpgp --coordinators 3 --wait 600 "${key_options[@]}" "${options[@]}"
  cp "$COUNTERSIGN_HOME"/people/local/*.{card,pin} "$work/people"
  share_connection
  gpg --dearmor <keys/packages.asc >keys.gpg
  approved key add plain "${key_options[@]}" --as any --unattended --yes
  must jose jwk gen -i '{"alg": "RS256", "kid": "trial"}' -o issuer.key
  must jose jwk pub --set -i issuer.key -o issuer.jwks
  approved member add-requester pipeline --key plain,packages --yes \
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
# print_list FORM
print_list() {
  echo 'from = dist'
  [ "$1" = each ] || echo 'one-evidence-file = true'
  echo 'sign = [{ files = "**/*.jar", as = openpgp, key = packages }]'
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
# signed NAME ARGUMENT...: the job asks, people approve, and the job collects.
signed() {
  local id name
  timed "$1-ask" says '[45]' '' job "${@:2}" --wait 0
  id=$(grep -oE '\b[0-9a-f]{64}\b' said | tail -n 1)
  for name in $approvers; do
    timed "$1-approve" must "$countersign" approve "$id" --document dist --yes \
      --card "$(card_of "$name")" --pin-file "$work/people/$name.pin" --connection "$connection"
  done
  timed "$1" must job "${@:2}" --wait 1800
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

# plain COUNT
plain() {
  make_files "$1"
  signed plain "${inputs[@]}" --key plain
  [ "$(find dist -name '*.sig' | wc -l)" = "$1" ] || fail "signatures are missing"
}
# listed COUNT FORM
listed() {
  local before
  make_files "$1"
  print_list "$2" >signing.conf
  before=$(bytes "$nodes")
  signed list --list signing.conf
  timed verify must "$countersign" verify --list signing.conf --ring "$connection" --require compared=2
  timed gpgv gpgv_accepts
  timed gpg gpg_signs
  say "$1 files, evidence '$2':"
  say "  collect: $(figure "${took[plain]} / ${took[list]}") of a plain batch's rate (goal 0.9); ${took[list]} s against ${took[plain]} s"
  say "  collect: $(figure "${took[list]} / ${took[gpg]}") times gpg with a local key; ${took[list]} s against ${took[gpg]} s"
  say "  ask: ${took[list-ask]} s against ${took[plain-ask]} s; approve: ${took[list-approve]} s against ${took[plain-approve]} s"
  say "  verify: $(figure "${took[verify]} / ${took[gpgv]}") times gpgv (goal 2 for 1,000 in one file); ${took[verify]} s against ${took[gpgv]} s"
  say "  evidence: $(figure "$(bytes evidence) / 2^20") MiB (goal 10 for 1,000 in one file)"
  say "  the nodes' disks: $(figure "($(bytes "$nodes") - $before) / 1024 / $1") KiB a file"
}

make_ring
make_gpg_key
[ "${WARM:-200}" = 0 ] || plain "${WARM:-200}"
for count in ${FILES:-100 1000}; do
  plain "$count"
  for form in ${FORMS:-each one}; do listed "$count" "$form"; done
done
