# shellcheck shell=bash disable=SC2154
# From a reviewed file to a ring that signs, with processes killed on the way.
example=$root/deploy/docs/examples/machines.conf
rings=$COUNTERSIGN_HOME/rings
ceremony=$rings/.harbour.ceremony
use_ring "$COUNTERSIGN_HOME" harbour
party() { echo "{ name = $1, address = \"$(free_address)\" }"; }
while IFS= read -r line; do
  while [[ $line =~ 127\.0\.0\.1:204[0-9]+ ]]; do line=${line/"${BASH_REMATCH[0]}"/$(free_address)}; done
  [[ ! $line =~ name\ =\ (amber|basalt|cobalt|dolomite|emerald), ]] || line="${line% \}}, beats = \"$(free_address)\" }"
  echo "${line/bits = 3072/bits = 2048}"
done <"$example" >ring.conf
# The lying device needs a key whose primes it knows.
must test_program deploy.byzantine.KnownKey known.key
sed -i "s|name = main,|& import = \"$PWD/known.key\",|" ring.conf
cat >>ring.conf <<END
message-servers = [ $(party amber-server), $(party basalt-server) ]
heartbeat {
  sources = [ $(party pulse-1), $(party pulse-2), $(party pulse-3) ]
  satellites = [ $(party sat-1), $(party sat-2) ], need-satellites = 2, operators = [ ada ]
}
END

says 0 '^ 8\. ' cs ring ceremony plan "$example"
sed -e 's/lead = amber/lead = granite/' -e 's/quorum = 2/quorum = 1/' ring.conf >wrong.conf
says 1 granite cs ring ceremony plan wrong.conf
has said 'one person alone'

has_lines() { [ "$(wc -l <"$ceremony/transcript")" -ge "$1" ]; }
is_gone() { [ -z "$(processes_of_ring)" ]; }
begin() {
  "$countersign" ring ceremony run ring.conf --accept-roster 2>>run.log &
  table=$!
}
kill_table() {
  kill -9 "$table"
  wait "$table" 2>/dev/null || true
}

# The table dies, and a person ends the ceremony: no private key is left, and the transcript says why.
begin
eventually has_lines 4
kill_table
eventually is_gone
must cs ring ceremony abort --reason rain --yes
none "keys are left" find "$rings" -name '*.pem' -o -name '*.p12' -o -name '*.pin' -o -name secrets
says 5 rain cs ring ceremony verify "$COUNTERSIGN_HOME"/ceremonies/*/transcript
rm -r "$COUNTERSIGN_HOME/ceremonies"

# The devices' process dies, and later the table. The ceremony goes on.
begin
eventually has_lines 12
mapfile -t seats < <(pgrep -f -- "$ceremony/plan .*--seat amber,")
kill -9 "${seats[@]}"
eventually has_lines 24
kill_table
must cs ring ceremony resume --accept-roster
absent "$ceremony"
says 1 exists cs ring ceremony run ring.conf --accept-roster

kept=$(echo "$COUNTERSIGN_HOME"/ceremonies/harbour-*)
must cs ring ceremony verify "$kept/transcript" --certificates certificates
must openssl verify -CAfile "$kept/certificates/swa.pem" "$kept"/certificates/*.pem
for temporary in certificates/temporary/*.pem; do says 2 '' openssl verify -CAfile "$kept/certificates/swa.pem" "$temporary"; done
sed '20y/abc/bca/' "$kept/transcript" >changed
says 6 '' cs ring ceremony verify changed

# Without lock-outs, each attack of the later steps is refused by the check that is meant for it.
for device in "${devices[@]}"; do echo 'device.lock-out.failures = 0' >>"$nodes/$device/node.conf"; done
for server in {amber,basalt}-server; do echo 'message-server.lock-out.failures = 0' >>"$nodes/$server/node.conf"; done
own_process coordinator amber basalt cobalt sat-1
JAVA_TOOL_OPTIONS=$small_core must cs up --one-process --wait 600
keep_public_key

# The example's key signs any file, and the client needs little memory for it.
: >empty
# On a disk, the kernel would fill 4 GiB of its cache with the zeros.
zeros=$(mktemp /dev/shm/countersign-zeros.XXXXXX)
trap 'rm "$zeros"' EXIT
truncate -s 4G "$zeros"
must cs sign empty --wait "$limit"
COLD=1 COUNTERSIGN_CLIENT_OPTS=-Xmx64m must cs sign "$zeros" --output huge.sig --wait "$limit"
verifies empty
# The SHA-256 of 4 GiB of zeros. To compute it would take as long as signing did.
basenc --base16 -d <<<8479E43911DC45E89F934FE48D01297E16F51D17AA561D4D1C216B1AE0FCDDCA >huge.sha256
must openssl pkeyutl -verify -pubin -inkey "$public_key" -pkeyopt digest:sha256 -in huge.sha256 -sigfile huge.sig
