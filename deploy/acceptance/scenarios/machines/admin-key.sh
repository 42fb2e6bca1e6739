# shellcheck shell=bash disable=SC2154
# The admin key gets a successor, which signs the next record. That deletes a key: it signs nothing more, its shares are destroyed,
# and what it signed still verifies.
# further_key NAME PURPOSE
further_key() { echo "version = 1, ring = local, lead = basalt, keys = [ { name = $1, purpose = $2, bits = 2048, threshold = 2, quorum = 2, agents = [ agents-amber, agents-basalt, agents-cobalt ] } ]" >"$1.conf"; }
has_no_share() { [ -z "$(find "$nodes" -name "$1-*.share" -o -name "$1.lock")" ]; }
has_one_admin_key() { [ "$(find "$nodes" -name 'swa-*.share' | sed 's/.*-//' | sort -u | wc -l)" -eq 1 ]; }

further_key swa admin
sed 's/bits = 2048/type = ed25519/' swa.conf >other-type.conf
says 1 'admin key stays RSA' cs key add other-type.conf --yes
before=$(cs key public swa)
must cs key add swa.conf --yes --wait "$limit"
[ "$(cs key public swa)" != "$before" ] || fail "the admin key is the former one"
eventually has_one_admin_key

cs key public pair >pair.pem
must cs key delete pair --yes
eventually has_no_share pair
says 3 '' cs sign "$(document)" --key pair
signed=$work/signed-by-pair
must cs verify "$signed" "$signed.sig" --public-key pair.pem
must cs verify "$signed" "$signed.sig" --evidence "$signed.evidence" --require key=pair --ring "$(fingerprint)"
further_key pair document
says 1 pair cs key add pair.conf
says 3 '' cs key delete swa --yes

# Each key makes the later refreshes longer.
for key in own tsa sub; do must cs key delete $key --lose-key $key --yes; done
