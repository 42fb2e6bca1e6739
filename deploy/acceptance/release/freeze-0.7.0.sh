#!/usr/bin/env bash
# Freezes one sample of every format that release 0.7.0 added or changed: RELEASES=FOLDER freeze-0.7.0.sh ARCHIVE.tar.gz
# FOLDER/0.7.0 is a built checkout of the release, which writes everything. Version070SamplesIT and the scenario stored open the archive.
# Needs this checkout's built tests, curl, jq, libsodium, Node.js and SoftHSM. The keys in the archive protect nothing.
version=0.7.0
# shellcheck source=deploy/acceptance/release/freeze-library.sh
. "$(dirname "$0")/freeze-library.sh"
# Some samples must name a directory.
named=/var/tmp/countersign-samples
mkdir $named
undo() { rm -r $named; }
export SOFTHSM2_CONF=$named/softhsm.conf STORE=$release/deploy/src/dist/bin/countersign-store
share_one_process

make_cards() {
  local person
  for person in ada bo cy; do
    new_pin $person
    as $person 0 card new $person
  done
  test_program agent.internal.CheapCards ada bo cy
}

# The mock plays GitHub: it has the repository, the issuer and the client's archive.
start_github() {
  mkdir -p "$work/client/countersign-client-$version-SNAPSHOT/bin"
  touch "$work/client/countersign-client-$version-SNAPSHOT/bin/countersign"
  jar --create --no-manifest --file "$work/client.zip" -C "$work/client" "countersign-client-$version-SNAPSHOT"
  MOCK_GITHUB=1 MOCK_CLIENT=$work/client.zip \
    node "$release/deploy/acceptance/web/mock-issuer.js" 4b825dc642cb6eb9a060e54bf8d69288fbee4904 v1.0 >"$work/issuer" &
  github_process=$!
  until_true 60 test -s "$work/issuer"
  issuer=$(cat "$work/issuer")
}

# Two sites without approvers' nodes keep the archive small.
describe_team() {
  local github=${issuer%/_services/token}
  cs ring init --ring team --site amber=127.0.0.1:21000 --site basalt=127.0.0.1:21100 \
    --people ada.enrol,bo.enrol,cy.enrol --formats openpgp,minisign --publisher 'Example <release@example.org>' \
    --repository "$github/acme/app" --client "$github/countersign-client.zip" --non-interactive
  sed -i 's/, approvers = true//' ring.conf
}

found_team() { cs ring ceremony run ring.conf --card ada.card --pin-file ada.pin --accept-roster; }

protect_basalt() {
  mkdir tokens
  echo "directories.tokendir = $PWD/tokens" >"$SOFTHSM2_CONF"
  new_pin token
  softhsm2-util --init-token --free --label site --so-pin 12345678 --pin "$(cat token.pin)"
  cs node protect basalt --token "pkcs11:token=site?module-path=$softhsm" --token-pin-file token.pin --without-backup
}

start_team() {
  local person
  cs up --non-interactive --wait 300
  cs connection --output team.connection --force
  cs key public packages -o team-main.pem
  for person in ada bo cy; do as $person 0 inbox; done
}

set_up() { with_approvals "$countersign" ring ceremony table ring.conf --card ada.card --pin-file ada.pin --seat operator; }

make_inputs() {
  local name
  mkdir -p dist/{arm,x86} large/arm
  for name in arm x86; do echo "for $name" >dist/$name/app.txt; done
  echo 'not signed' >dist/notes.txt
  # A pending file keeps the content of only four of these.
  for name in large/arm/part-{1..5}.bin; do
    echo "$name" >"$name"
    truncate -s 1000K "$name"
  done
}

finish_generated_list() { COPY=dist with_approvals "$countersign" sign --list to-commit/signing.conf; }

job() {
  COUNTERSIGN_HOME=$work/runner COUNTERSIGN_RING='' ACTIONS_ID_TOKEN_REQUEST_URL="$issuer/token?v=1" ACTIONS_ID_TOKEN_REQUEST_TOKEN=mock \
    "$LAUNCHER" "$@" --connection team.connection
}
finish_list_as_job() {
  cat >finished.conf <<END
from = dist, to = finished/signed, evidence = finished/evidence, signed-paths = true, one-evidence-file = true, except = "notes.txt"
sign = [
  { files = "**/*.txt", as = openpgp, key = packages, result = "{name}.new.asc" }
  { files = "**/*.txt", as = minisign, key = minisign }
]
END
  COPY=dist with_approvals job sign --list finished.conf
  cs audit evidence finished/signed/arm/app.txt.new.asc finished/evidence/finished.conf.evidence -o extracted.evidence
}

pin_by_hand() {
  curl -fsS "$issuer/jwks" >issuer.jwks
  kill "$github_process"
  with_approvals "$countersign" member add-requester pipeline --oidc-issuer "$issuer" --oidc-keys issuer.jwks --oidc-pinned-by-hand --yes
}

# The first pause ends, and the second stays.
pause_keys() {
  local person
  as cy 0 pause --key packages --reason 'a false alarm' --yes
  for person in ada bo; do as $person 0 resume --everything --yes; done
  as cy 0 pause --key minisign --reason 'CI was stolen' --yes
}

# Bo has approved the list. A raw Ed25519 request encloses its whole file.
leave_list_waiting() {
  with_approvals "$countersign" key add plain --type ed25519 --purpose document --yes
  echo 'from = large, to = waiting/signed, evidence = waiting/evidence, signed-paths = true, one-evidence-file = true
sign = [ { files = "**/*.bin", key = plain }, { files = "**/part-1.bin", as = openpgp, key = packages } ]' >waiting.conf
  exits 4 sign --list waiting.conf --valid 168 --wait 0 --format json
  sed -n '/^{/,$p' "$work/said" | jq -nr input.id >waiting.id
  as bo 0 approve "$(cat waiting.id)" --document large --yes
  grep -q content-in-input waiting.conf.pending/batch-*
}

# The script store.sh plays another host with an append-only store, which the program $STORE serves from the directory store.
# It has room for one file of each node, so the file that amber's pause causes is reported with the condition STORE_FULL.
renew_backups() {
  local follower
  mkdir store
  cat >store.sh <<'END'
export HOME="$PWD/store" SSH_ORIGINAL_COMMAND="$1"
case $1 in
  *list*) sh "$STORE" serve --files "$STORE_FILES" | sed '/^boot=/d; /^countersign@/d; s/^host=.*/host=store/' ;;
  *) sh "$STORE" serve --files "$STORE_FILES" ;;
esac
END
  STORE_FILES=5 "$LAUNCHER" backup seal --follow --via 'sh store.sh' -o $named/renewed >"$work/follower" 2>&1 &
  follower=$!
  until_true 120 json 'all(.state == "current")' "$countersign" backup list
  cs pause --device amber --reason 'the site is closed'
  until_true 120 is_reported_full
  kill $follower
  wait $follower || true
}
# The command status copies the coordinator's receipts into the ring's directory.
is_reported_full() {
  "$countersign" status || true
  jq -eRn '[inputs | split(".")[1] | gsub("-"; "+") | gsub("_"; "/") | @base64d] | any(contains("STORE_FULL"))' "$team/backup-receipts"
}

stop_team() {
  cs ring record --state team.state
  cs down
}

# Without the token, the stored ring can start in one process. The directory protected keeps what basalt had under it.
unprotect_basalt() {
  mkdir protected
  cp -r "$team/nodes/basalt"/{token.json,keys} protected
  cs node protect basalt --off
}

freeze make_cards start_github describe_team found_team protect_basalt start_team set_up make_inputs finish_generated_list finish_list_as_job \
  pin_by_hand pause_keys leave_list_waiting renew_backups stop_team unprotect_basalt
