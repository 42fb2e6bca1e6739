#!/usr/bin/env bash
# Runs docs/recipes/container-image.md with an RSA and an Ed25519 key, and a registry on loopback. Needs cosign and docker-registry.
# cosign has public services as defaults, so this runs in a network namespace of its own.
# shellcheck disable=SC2016 # For the inner shell.
[ "${1:-}" = --inside ] || exec unshare --net bash -c 'ip link set lo up && exec "$0" --inside' "$0"
# shellcheck source=deploy/acceptance/scenarios/library.sh
. "$(dirname "$0")/../scenarios/library.sh"
# shellcheck source=deploy/acceptance/library/page.sh
. "$(dirname "$0")/../library/page.sh"

countersign() { cs "$@"; }
cosign() { HOME=$work command cosign "$@"; }
mkdir "$work/step"
cd "$work/step"
printf 'version: 0.1\nstorage: {inmemory: {}}\nhttp: {addr: "127.0.0.1:5000"}\n' >"$work/registry.yml"
docker-registry serve "$work/registry.yml" >"$work/registry.log" 2>&1 &
registry=$!
must "$countersign" up --one-process --devices 3 --threshold 2 --bits 2048 --record-version 6
for TYPE in ed25519 rsa; do
  APP=app-$TYPE
  rm -f ./*
  echo "built for $APP" >app.tar
  IMAGE=$(cosign upload blob -f app.tar 127.0.0.1:5000/app 2>/dev/null)
  says '[1-9]*' 'no signatures' cosign verify --key <(cs key public main) --insecure-ignore-tlog "$IMAGE"
  follow_page "$root/deploy/docs/recipes/container-image.md"
  must cs verify app.intoto.dsse.json --public-key statement.pem
  must cs verify image.json image.json.sig --public-key image.pem
  says '[1-9]*' 'signs only as' cs sign app.intoto --as dsse --key "$APP-image" --force
  says '[1-9]*' 'signs only as' cs sign image.json --as cosign --key "$APP-statement" --force
done

say "a batch with the largest statement, within the command's own heap"
jq -c '.predicate.padding = "x" * 16776000' app.intoto >large.intoto
must "$countersign" sign app.intoto large.intoto --as dsse --evidence --force
must cs verify large.intoto.dsse.json --evidence large.intoto.dsse.json.evidence
cs key public main >key.pem
attested=(cosign verify-blob-attestation --key key.pem --insecure-ignore-tlog --type slsaprovenance1 --signature large.intoto.dsse.json app.tar)
must "${attested[@]}"
echo altered >>app.tar
says 1 '' "${attested[@]}"
kill "$registry"
stop_ring
stop_command_server
