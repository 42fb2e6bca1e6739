# shellcheck shell=bash disable=SC2154
# The running ring gets further keys, although the ceremony's processes are killed. One of them is imported.
# An openssl key has the family 'add' if both primes are 3 modulo 4, which their last hexadecimal digits show.
until must openssl genrsa -out own.key 2048 && [ "$(primes_of own.key | grep -c '[37bf]$')" -eq 2 ]; do :; done
cat >keys.conf <<END
version = 2, ring = local, lead = basalt
keys = [
  { name = pair, purpose = document, bits = 2048, threshold = 2, quorum = 2, modes = [ parallel, serial ], devices = [ amber, cobalt ] }
  { name = ca, purposes = [ x509, crl, ocsp, csr ], bits = 2048, threshold = 2, quorum = 2, lead = cobalt }
  { name = sub, purposes = [ x509, crl, ocsp, csr ], bits = 2048, threshold = 2, quorum = 2 }
  { name = tsa, purposes = [ timestamp, csr ], bits = 2048, threshold = 2, quorum = 2 }
  { name = own, purpose = document, bits = 2048, threshold = 2, quorum = 2, import = "$PWD/own.key" }
]
END
sed -e 's/quorum = 2/quorum = 1/' -e 's/basalt/granite/' -e 's/name = pair/name = main/' keys.conf >wrong.conf
says 1 granite cs key add wrong.conf
has said 'one person alone' 'key main already'

# The devices' seats die, then the table. The ring signs meanwhile, and the same command goes on.
ceremony=$COUNTERSIGN_HOME/rings/.local.ceremony
is_under_way() { [ "$(wc -l <"$ceremony/transcript")" -ge 4 ]; }
"$countersign" key add keys.conf >add.log 2>&1 &
adding=$!
eventually is_under_way
mapfile -t seats < <(pgrep -f -- "$ceremony/plan .*--seat amber,")
kill -9 "${seats[@]}"
signs
kill -9 $adding
wait $adding 2>/dev/null || true
must "$countersign" key add keys.conf --wait "$limit"
absent "$ceremony"
# The first 41 bytes of a share file name its vault.
vaults=$(for share in "$nodes"/amber/shares/*.share; do head -c 41 "$share" | sha256sum; done | sort -u | wc -l)
[ "$vaults" -eq 1 ] || fail "amber needs $vaults runs of scrypt to start"
for mode in parallel serial; do signs_with pair --mode $mode --evidence; done
cp "$file" "$work/signed-by-pair" && cp "$file.sig" "$work/signed-by-pair.sig" && cp "$file.evidence" "$work/signed-by-pair.evidence"

kept=$(dirname "$(newest "$COUNTERSIGN_HOME"/ceremonies/*/transcript)")
must cs ring ceremony verify "$kept/transcript"
# If the table stopped while one device's last message was missing, and the seats are elsewhere, its operator can end the ceremony.
mkdir -p "$ceremony/seats"
head -n 1 "$kept/transcript" | tr -d '\n' >"$ceremony/plan"
head -n -2 "$kept/transcript" >"$ceremony/transcript"
must cs ring ceremony abort --yes
absent "$ceremony"

signs_as_openssl own own.key add
