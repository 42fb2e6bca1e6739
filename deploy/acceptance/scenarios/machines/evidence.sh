# shellcheck shell=bash disable=SC2154
# Evidence is verified, and partial signatures are combined, with files alone: no ring, no network, no secret.
pin=$(fingerprint)
for name in parallel serial later; do head -c 30000 /dev/urandom >$name; done
for mode in parallel serial; do must cs sign $mode --mode $mode --evidence --wait "$limit"; done
must cs sign later --combine later --output later.bundle --wait "$limit"
absent later.sig
cp "$COUNTERSIGN_HOME/rings/local/ring.jws" local
home=$COUNTERSIGN_HOME
export COUNTERSIGN_HOME=$PWD/no-home

for mode in parallel serial; do
  says 0 'asked for by operator' cs verify $mode $mode.sig --evidence $mode.evidence --ring "$pin"
  [ "$(grep -c 'signed by .*, approved there by .*, ' said)" -eq 2 ] || fail "want two devices with two approvers each: $(cat said)"
done
request=$(sed -n 's/.*request \([0-9a-f]\{64\}\).*/\1/p' said)
must cs audit evidence "$request" "$nodes/coordinator/journal/events.journal" \
  --output again.evidence --home "$home"
must cmp serial.evidence again.evidence
offline=()
! unshare --map-root-user --net true 2>/dev/null || offline=(unshare --map-root-user --net)
must "${offline[@]}" "$countersign" verify serial serial.sig --evidence serial.evidence --ring "$pin"
must "${offline[@]}" "$countersign" request combine later.bundle later --ring "$pin"
verifies later

# An auditor gets the key's minutes from the nodes' files, and verifies them without the ring.
collect_minutes() { rm -rf minutes && cs audit minutes --key main --from "$nodes"/* --ring "$pin" --output minutes; }
eventually collect_minutes
says 0 '^complete: ' "${offline[@]}" "$countersign" audit minutes minutes --ring "$pin"
has said "  ${request:0:12}  "

# A fresh runner that pins a state writes short evidence, which only that state verifies.
runner=runner/rings/local/client
mkdir -p runner/rings/local
cp -a "$home/rings/local/"{ring.jws,client} runner/rings/local/
must rm $runner/state.cache
must cs ring record --state $runner/ring.state --home "$home"
echo "record.state { file = ring.state, sha256 = \"$(sha256sum <$runner/ring.state | cut -c1-64)\" }" >>$runner/client.conf
must cs request download "$request" --evidence-from $runner/ring.state --output short.sig --home runner
says 0 'asked for by operator' cs verify serial short.sig --evidence short.evidence --ring $runner/ring.state
says 12 'starts from the state' cs verify serial short.sig --evidence short.evidence --ring "$pin"

# A record is not trusted because it lies beside the evidence under the ring's name.
says 1 '' cs verify parallel parallel.sig --evidence parallel.evidence
printf x >>later
says 10 '' cs verify later later.sig --evidence later.bundle --ring "$pin"
says 6 '' cs verify serial serial.sig --evidence parallel.evidence --ring "$pin"
sed 's/"signers":\[.*\],"log"/"signers":[],"log"/' parallel.evidence >fewer
says 12 '' cs verify parallel parallel.sig --evidence fewer --ring "$pin"
# The row is 0 or 1, depending on the devices that signed.
sed -e 's/"row":0/"row":other/' -e 's/"row":1/"row":0/' -e 's/"row":other/"row":1/' parallel.evidence >altered
says 1 differ cmp parallel.evidence altered
says 6 '' cs verify parallel parallel.sig --evidence altered --ring "$pin"
