#!/usr/bin/env bash
# Three people with their own cards, one of them in SoftHSM2, approve a release; the requester alone gets nothing. Then one leaves,
# one joins, and one forgets a PIN and gets a new card. Last, the admin key's shares, which their cards lock, are refreshed.
# No file of the ring is edited.
# shellcheck source=deploy/acceptance/lib.sh
. "$(dirname "$0")/lib.sh"
cd "$work"
umask 077

export SOFTHSM2_CONF=$work/softhsm.conf COUNTERSIGN_PKCS11_MODULE=/usr/lib/softhsm/libsofthsm2.so
mkdir tokens
echo "directories.tokendir = $work/tokens" >"$SOFTHSM2_CONF"
softhsm2-util --init-token --free --label bo --so-pin 12345678 --pin 'the PIN of bo' >/dev/null

declare -A card=([ada]=ada.card [bo]='pkcs11:token=bo' [cy]=cy.card [dee]=dee.card)
# at NAME COMMAND...: runs it as that person, who has only a card, its PIN and the connection file.
at() {
  local who=$1
  shift
  COUNTERSIGN_HOME=$work/$who COUNTERSIGN_CARD=${card[$who]} COUNTERSIGN_PIN_FILE=$who.pin COUNTERSIGN_CONNECTION=team.connection \
    "$countersign" "$@"
}
# says STATUS PATTERN COMMAND...: the command exits so, and its output has the pattern.
says() {
  local status=$1 pattern=$2 got=0
  shift 2
  "$@" >said 2>&1 || got=$?
  { [ "$got" -eq "$status" ] && grep -q -- "$pattern" said; } || fail "exit $got, want $status and '$pattern': $*: $(cat said)"
}
enrol() {
  echo "the PIN of $1" >"$1.pin"
  at "$1" card new "$1" --output "$1.enrol" --force >"$1.words" 2>said || fail "$(cat said)"
}
words() { "$countersign" card show "$1.enrol" --format json | jq -r '.words | if type == "array" then join(" ") else . end'; }
# ask COMMAND...: the requester's command must wait for people. Prints the request's id.
ask() {
  expect 4 "$countersign" "$@" --wait 1 --format json >asked.json 2>said
  jq -r '.request | if type == "object" then .id else . end' asked.json
}
verified() { openssl dgst -sha256 -verify main.pem -signature "$1.sig" "$1" >/dev/null || fail "the signature of $1"; }

for person in ada bo cy; do enrol $person; done
says 0 'bo approves' "$countersign" up --bits 2048 --devices 3 --threshold 2 --heartbeat-sources 0 --people ada.enrol,bo.enrol,cy.enrol --wait 300
"$countersign" connection --output team.connection >/dev/null 2>&1
"$countersign" key public main >main.pem
[ -z "$(find "$COUNTERSIGN_HOME" -name '*.card' -o -name '*.pin')" ] || fail "a card or PIN is on a node"

# A local web server receives the coordinator's notifications.
cat >Hook.java <<'END'
import java.net.*;
import java.nio.file.*;

class Hook {
  public static void main(String[] files) throws Exception {
    var server = com.sun.net.httpserver.HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    server.createContext("/", call -> {
      Files.write(Path.of(files[1]), call.getRequestBody().readAllBytes(), StandardOpenOption.CREATE, StandardOpenOption.APPEND);
      call.sendResponseHeaders(204, -1);
      call.close();
    });
    server.start();
    Files.writeString(Path.of(files[0]), "webhook = \"http://127.0.0.1:" + server.getAddress().getPort() + "\"");
  }
}
END
java -Xmx64m "$work/Hook.java" "$nodes/coordinator/notify.conf" notices.json &
hook=$!
until_true 120 test -s "$nodes/coordinator/notify.conf"

echo "version 1.0" >release.txt
id=$(ask sign release.txt)
says 0 '| version 1.0' at ada approve "$id" --yes
says 4 'waits for bo, cy' "$countersign" sign release.txt --wait 2
[ ! -e release.txt.sig ] || fail "signed with one approval"
says 0 'ada (person)' at bo approve "$id" --yes
says 0 '' "$countersign" sign release.txt --wait 120 --evidence
verified release.txt
says 0 'bo (person)' "$countersign" verify release.txt release.txt.sig --evidence release.txt.evidence
until_true 120 grep -q request.ended notices.json
jq -es --arg id "$id" '.[0] | .event == "request.waiting" and .request == $id and .people == ["ada", "bo", "cy"]' notices.json >/dev/null ||
  fail "$(cat notices.json)"
kill "$hook"
say "ada and bo (SoftHSM2) approved a release; the requester alone, and with one approval, got nothing"

enrol dee
change=(admin add-agent dee.enrol --device all --revoke cy --words "$(words dee)")
id=$(ask "${change[@]}")
says 0 'revoke approver cy' at ada approve "$id" --yes
says 0 'dee' at bo approve "$id" --yes
says 0 'record 1 of ring local' "$countersign" "${change[@]}" --wait 120
says 3 'revoked' at cy inbox
say "cy left and dee joined"

echo "not the PIN of ada" >ada.pin
says 1 'wrong PIN' at ada inbox
card[ada]=ada-2.card
enrol ada
change=(admin replace-card ada.enrol --words "$(words ada)")
id=$(ask "${change[@]}")
says 3 'card' at ada approve "$id" --yes
for person in bo dee; do says 0 'ada' at $person approve "$id" --yes; done
says 0 'record 2 of ring local' "$countersign" "${change[@]}" --wait 120
says 3 'card' at ada inbox --card ada.card
say "ada forgot the PIN and got a new card; the old one no longer counts"

echo "version 1.1" >patch.txt
id=$(ask sign patch.txt)
for person in ada dee; do says 0 '| version 1.1' at $person approve "$id" --yes; done
says 0 '' "$countersign" sign patch.txt --wait 120
verified patch.txt
says 0 'ada (person)' "$countersign" verify release.txt release.txt.sig --evidence release.txt.evidence
says 0 'revoke approver cy' at dee admin history
say "ada's new card and dee approved the next release, and the first one's evidence still verifies"

# The admin key of a ring of people has unlock = request, and main has unlock = file.
id=$(ask admin refresh swa)
says 0 'also unlocks the share of key swa' at ada approve "$id" --yes
restarts=()
for device in amber basalt; do
  {
    expect 0 "$countersign" node kill $device
    cp -a "$nodes/$device" "copy-of-$device"
    expect 0 "$countersign" node start $device
  } >/dev/null 2>&1 &
  restarts+=($!)
done
for one in "${restarts[@]}"; do expect 0 wait "$one"; done
opened=$(ring_java io.countersign.deploy.doctor.CopiedDevice copy-of-amber/node.conf)
[ "$opened" = main ] || fail "the copy of amber yields the shares of '$opened', want only main"
say "a copy of a stopped device, with its passphrase, yields its share of main and none of swa"
names_ada() { "$countersign" status | has_line 'ada must approve again, to unlock amber, basalt'; }
until_true 60 names_ada
for person in bo ada; do says 0 '' at $person approve "$id" --yes; done
says 0 'key swa is in epoch' "$countersign" admin refresh swa --wait 120
expect 0 "$countersign" down >/dev/null 2>&1
say "a restart voided ada's answers and status named ada; that one request then refreshed swa"
