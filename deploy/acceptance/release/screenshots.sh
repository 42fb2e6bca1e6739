#!/usr/bin/env bash
# Renews the screenshots in deploy/docs/images. The console's are of a real ring, with a mock issuer of CI tokens.
# Needs what console.sh needs, and openssl and pngquant. CI does not run it.
# shellcheck source=deploy/acceptance/lib.sh
. "$(dirname "$0")/../lib.sh"
web=$root/deploy/acceptance/web
command -v pngquant >/dev/null || fail "install pngquant"
cd "$work"
export SCREENSHOTS=$work/pictures COUNTERSIGN_RING=example COUNTERSIGN_PIN_FILE=$work/pin
mkdir "$SCREENSHOTS"
(umask 077 && echo "only for the pictures" >pin)

cs() { "$countersign" "$@"; }
csr() { openssl req -new -newkey ed25519 -nodes -subj "/CN=$1.example.com" -keyout "$1.key" -out "$1.csr" 2>/dev/null; }

say "the operators' page"
bash "$root/deploy/acceptance/checks/console.sh" operators
mv "$SCREENSHOTS/operators-service.png" "$SCREENSHOTS/service-operators.png"

say "a ring with a CA, while its machines still approve everything"
cs up --machines --one-process --bits 2048 --wait 300
cat >keys.conf <<'END'
version = 2, ring = example, lead = amber
keys = [ { name = ca, purposes = [ x509, crl ], bits = 2048, threshold = 3, quorum = 2 } ]
END
cs key add keys.conf --yes
cs ca init --subject 'CN=Example Root,O=Example' -o root.pem
for entry in old:90 vpn:14 mail:180 api:90 www:90; do
  csr "${entry%:*}"
  cs ca issue "${entry%:*}.csr" --profile server --days "${entry#*:}" -o "${entry%:*}.pem"
done
cs ca revoke old.pem --reason superseded

say "uma enrols in the browser, and people take over"
link=$(cs member account invite uma --device all --yes | grep -o 'https://[^ ]*/enrol/[^ ]*')
phrase=$(node "$web/screenshots.js" enrol "$link")
cs member account consent uma --propose --yes <<<"$phrase"
cs member add-requester web --local --into web --key ca --person uma --yes
node "$web/mock-issuer.js" 4b825dc642cb6eb9a060e54bf8d69288fbee4904 v1.0 >issuer.url 3>&- &
issuer=$!
undo() { kill "$issuer"; }
until_true 30 test -s issuer.url
cs member add-requester pipeline --key main --oidc-issuer "$(cat issuer.url)" --oidc-claim repository=acme/app --yes
for name in bo cy; do cs card new $name --card $name.card --output $name.enrol; done
cs member add bo.enrol cy.enrol --device all --revoke-machines --accept-enrolments --yes
cs member connection --output ring.connection

say "three requests wait for her"
expect 4 cs key settings main --veto --note 'One refusal should stop a release' --yes --wait 0
csr shop
expect 4 cs ca issue shop.csr --profile server --note 'For the new shop' -o shop.pem --wait 0
cp "$root/deploy/client/src/test/resources/rpm/widget.rpm" .
id=$(ACTIONS_ID_TOKEN_REQUEST_URL="$(cat issuer.url)/token?v=1" ACTIONS_ID_TOKEN_REQUEST_TOKEN=mock \
  expect 4 cs sign widget.rpm --as rpm --connection ring.connection --note 'Release 1.0' --wait 0)
cs approve "$id" --document widget.rpm --card bo.card --connection ring.connection --comment 'Matches my own build' --yes
node "$web/screenshots.js" take

for name in console-{inbox,sheet,ring,certificates} service-operators; do
  pngquant --force --strip --nofs --output "$root/deploy/docs/images/$name.png" "$SCREENSHOTS/$name.png"
done
