# shellcheck shell=bash disable=SC2154
# The running ring generates an Ed25519 key without a dealer. Stock tools accept each format that it signs.
export GNUPGHOME=$PWD/gnupg GIT_CONFIG_GLOBAL=/dev/null GIT_CONFIG_NOSYSTEM=1
mkdir -m 700 "$GNUPGHOME"
says 1 'needs an RSA key' cs key add stamps --type ed25519 --purpose timestamp
must cs key add ed --type ed25519 --purpose document,x509,crl,ocsp --wait "$limit"
says 0 'ed (2-of-3, Ed25519) had no dealer' cs ring ceremony verify "$(newest "$COUNTERSIGN_HOME"/ceremonies/*/transcript)"
says 0 ' ed .* Ed25519 ' cs status --all
for form in pem jwk ssh minisign; do must cs key public ed --as $form -o ed.$form; done
must cs key public ed --as openpgp --user-id 'Example <release@example.org>' -o ed.openpgp
ed() { must cs sign "$@" --key ed --wait "$limit"; }

# Raw signatures, with evidence that needs no libsodium; a batch; new shares.
file=$(document) other=$(document) third=$(document)
ed "$file" --evidence
verifies_ed25519 "$file" ed.pem
for form in pem jwk ssh minisign openpgp; do says 0 'good Ed25519' cs verify "$file" "$file.sig" --public-key ed.$form; done
proof=("$file.sig" --evidence "$file.evidence" --require key=ed --ring "$(fingerprint)")
COUNTERSIGN_CLIENT_OPTS=-Dcountersign.libsodium=absent says 0 'good Ed25519' "$countersign" verify "$file" "${proof[@]}"
says 10 '' cs verify "$other" "${proof[@]}"
must cs key refresh ed --wait "$limit"
ed "$other" "$third"
verifies_ed25519 "$third" ed.pem
head -c 3000000 /dev/zero >large
says 3 'use --as sshsig' cs sign large --key ed

echo "release@example.org $(cat ed.ssh)" >allowed_signers
ed large --as sshsig --evidence
says 0 'signed by' cs verify large large.sig --evidence large.evidence --require key=ed
says 0 'Good.*ED25519' ssh-keygen -Y verify -f allowed_signers -I release@example.org -n file -s large.sig <large
must git init repo
printf 'object %s\ntype tree\ntag v1\ntagger Example <release@example.org> 0 +0000\n\nv1\n' "$(git -C repo write-tree)" >tag
ed tag --as sshsig --namespace git
must git -C repo -c gpg.ssh.allowedSignersFile=../allowed_signers verify-tag "$(cat tag tag.sig | git -C repo mktag)"

says 0 'imported: 1' gpg --batch --no-autostart --import ed.openpgp
ed large --as openpgp --evidence
says 0 'signed by' cs verify large large.asc --evidence large.asc.evidence --require key=ed
says 0 'Good signature' gpg --no-autostart --verify large.asc large
apt_repository ed.openpgp
ed repo/Release --as openpgp-clear -o repo/InRelease
says 0 InRelease apt-get update --error-on=any

ed large --as minisign --trusted-comment 'Release 2.4' --evidence
says 0 'signed by' cs verify large large.minisig --evidence large.minisig.evidence --require key=ed
says 6 'another document or signature' cs verify large large.minisig --evidence large.asc.evidence
says 0 'Trusted comment: Release 2.4' minisign -Vm large -p ed.minisign
for suffix in sig asc minisig; do says 10 changed cs verify "$file" large.$suffix --public-key ed.pem; done

ed "$file" --as jws
IFS=. read -r header payload signature <<<"$(cat "$file.jws")"
printf %s "$header.$payload" >token
basenc -d --base64url <<<"$signature==" >token.sig
verifies_ed25519 token ed.pem

# A CA. OpenSSL 3.0 has no Ed25519 in CMS, so GnuTLS checks that.
must cs ca init --key ed --subject 'CN=Edwards Root' -o root.pem
must cs ca issue --key ed --for-key main --subject CN=Releases --profile code-signing -o leaf.pem
must openssl verify -CAfile root.pem leaf.pem
must cs ca revoke leaf.pem --key ed -o ed.crl
says 2 'certificate revoked' openssl verify -crl_check -CAfile root.pem -CRLfile ed.crl leaf.pem
says 1 'certificate was revoked .* by the CA ed' cs sign large --as cms --key main --certificate leaf.pem -o revoked.p7s
ed large --as cms --certificate root.pem --pem
says 0 'Signature status: ok' certtool --p7-verify --load-certificate root.pem --load-data large --infile large.p7s

quick=-J-XX:TieredStopAtLevel=1
jar "$quick" cf app.jar tag
must jarsigner "$quick" -J--add-modules=java.net.http -J-cp "-J$root/deploy/client/target/countersign-jca.jar" -keystore NONE -storetype COUNTERSIGN \
  -storepass none -providerClass io.countersign.jca.CountersignProvider -providerArg certificates=root.pem app.jar ed
says 0 'jar verified' jarsigner "$quick" -verify app.jar
