#!/usr/bin/env bash
# Runs the section on container images of docs/sign/signature-formats.md with an RSA and an Ed25519 key, and a registry on loopback. Needs cosign, oras and docker-registry.
# cosign has public services as defaults, so this runs in a network namespace of its own.
# shellcheck disable=SC2016 # For the inner shell.
[ "${1:-}" = --inside ] || exec unshare --net bash -c 'ip link set lo up && exec "$0" --inside' "$0"
# shellcheck source=deploy/acceptance/scenarios/library.sh
. "$(dirname "$0")/../scenarios/library.sh"
# shellcheck source=deploy/acceptance/library/page.sh
. "$(dirname "$0")/../library/page.sh"

countersign() { cs "$@"; }
cosign() { HOME=$work command cosign "$@"; }
oras() { HOME=$work command oras "$@"; }
export COSIGN_PASSWORD=check
mkdir "$work/step"
cd "$work/step"
printf 'version: 0.1\nstorage: {inmemory: {}}\nhttp: {addr: "127.0.0.1:5000"}\n' >"$work/registry.yml"
docker-registry serve "$work/registry.yml" >"$work/registry.log" 2>&1 &
registry=$!
must "$countersign" up --machines --one-process --devices 3 --threshold 2 --bits 2048
for TYPE in ed25519 rsa; do
  APP=app-$TYPE
  rm -f ./*
  echo "built for $APP" >app.tar
  IMAGE=$(oras push "localhost:5000/app:$TYPE" app.tar --format json | jq -r .reference)
  verified=(cosign verify --insecure-ignore-tlog "$IMAGE" --key)
  must cs key add "$APP-older" --type "$TYPE" --as raw
  cs key public "$APP-older" >older.pem
  says '[1-9]*' 'no signatures' "${verified[@]}" older.pem

  say "the older form verifies until somebody attaches a bundle"
  cosign generate "$IMAGE" >image.json
  must cs sign image.json --as cosign --key "$APP-older"
  must cs verify image.json image.json.sig --public-key older.pem
  must cosign attach signature --payload image.json --signature image.json.sig "$IMAGE"
  must "${verified[@]}" older.pem
  must cosign generate-key-pair
  must cosign sign --yes --key cosign.key --use-signing-config=false --tlog-upload=false "$IMAGE"
  says '[1-9]*' 'no matching' "${verified[@]}" older.pem
  must "${verified[@]}" older.pem --new-bundle-format=false

  jq -n --arg image "${IMAGE##*:}" --arg file "$(sha256sum app.tar | cut -c-64)" '{_type: "https://in-toto.io/Statement/v1",
    subject: [{name: "app.tar", digest: {sha256: $file}}, {name: "app", digest: {sha256: $image}}], predicateType: "https://slsa.dev/provenance/v1", predicate: {}}' >app.intoto
  follow_sections sign/signature-formats.md 'Container images'
  must "${verified[@]}" image.pem
  must "${verified[@]}" cosign.pub
  says '[1-9]*' 'no matching' "${verified[@]}" older.pem
  must cs verify app.intoto.sigstore.json --public-key statement.pem
  must cs verify image.intoto image.intoto.sigstore.json --public-key image.pem
  says '[1-9]*' 'signs only as' cs sign app.intoto --as dsse --bundle --key "$APP-older" --force
  says '[1-9]*' 'signs only as' cs sign image.json --as cosign --key "$APP-statement" --force

  say "the bundle signs no other image"
  other=$(oras push "localhost:5000/app:other-$TYPE" image.json --format json | jq -r .reference)
  must oras attach --artifact-type "${BUNDLE:?}" "$other" "image.intoto.sigstore.json:$BUNDLE"
  says '[1-9]*' 'no matching' cosign verify --key image.pem --insecure-ignore-tlog "$other"
done

say "a batch with the largest statement, within the command's own heap"
jq -c '.predicate.padding = "x" * 16776000' app.intoto >large.intoto
must "$countersign" sign app.intoto large.intoto --as dsse --evidence --force
must cs verify large.intoto.dsse.json --evidence large.intoto.dsse.json.evidence --require key=main
cs key public main >key.pem
attested=(cosign verify-blob-attestation --key key.pem --insecure-ignore-tlog --type slsaprovenance1 --signature large.intoto.dsse.json app.tar)
must "${attested[@]}"
must "$countersign" sign image.intoto large.intoto --as dsse --bundle --evidence --force
must cs verify large.intoto.sigstore.json --evidence large.intoto.sigstore.json.evidence --require key=main
bundled=(cosign verify-blob-attestation --key key.pem --insecure-ignore-tlog --type slsaprovenance1 --bundle large.intoto.sigstore.json app.tar)
must "${bundled[@]}"
echo altered >>app.tar
says 1 '' "${bundled[@]}"
says 1 '' "${attested[@]}"
kill "$registry"
stop_ring
stop_command_server
