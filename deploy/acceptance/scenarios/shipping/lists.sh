# shellcheck shell=bash disable=SC2154
# Jobs of one CI run share a list's release without its pending files. Its batches stand or fall together.
mkdir -p dist/{x86,arm}
for arch in x86 arm; do echo "for $arch" >dist/$arch/app.tar; done
echo theirs >dist/arm/vendor.tar
cat >signing.conf <<END
from = dist, except = "**/vendor.tar", console = "https://console.example.org"
sign = [
  { files = "**/*.tar", as = openpgp, key = release }
  { files = "**/*.tar", as = minisign, key = ed }
  { files = "arm/app.tar", as = cms, key = main, certificate = "$work/main.crt" }
]
END
sign=(ci_job sign --list signing.conf)
# Prints the id of the batch that people approve, from the last command's progress.
for_people() { sed -n 's/^key release: request \([0-9a-f]*\) is accepted$/\1/p' said; }

RUN=71 says '[45]' 'console.example.org/#/request/' "${sign[@]}" --wait 0
id=$(for_people)
rm -r signing.conf.pending
RUN=71 says '[45]' "request $id is accepted" "${sign[@]}" --wait 2
must test -z "$(find signed -type f)"
for name in pia ravi; do must at $name approve "$id" --document "$PWD/dist" --yes; done
RUN=71 says 0 'signed 5 of 5' "${sign[@]}" --wait "$limit"
must test ! -e signing.conf.pending
must sq verify --signer-cert "$work/release.asc" --detached signed/x86/app.tar.asc dist/x86/app.tar
verify=(cs verify --list signing.conf --ring "$people/ring.connection")
says 0 'is whole' "${verify[@]}" --require tag=v1.0
says 14 '3 of 5 signatures failed' "${verify[@]}" --require approvers=2
must cs audit evidence signed/x86/app.tar.asc evidence/signing.conf.evidence -o one.evidence
must cs verify dist/x86/app.tar signed/x86/app.tar.asc --evidence one.evidence --require key=release

mv signed first
RUN=71 must "${sign[@]}" --wait "$limit"
must diff -r first signed

RUN=72 says 0 'was already signed' "${sign[@]}" --force --wait 0

rm -r signed
finished key settings release --veto --yes
RUN=72 says '[45]' 'stays open' "${sign[@]}" --force --wait 0
must at pia refuse "$(for_people)" --reason 'not this tag'
for _ in pending lost; do RUN=72 says 3 'not this tag' "${sign[@]}" --force --wait 0; done
finished key settings release --no-veto --yes

# A detached signature of a program that the same list changes is refused.
install -D -t programs "$root/deploy/admin/src/test/resources/io/countersign/client/internal/formats/app.exe"
cat >stale.conf <<END
from = programs
sign = [ { files = app.exe, as = authenticode, key = main, certificate = "$work/main.crt" }, { files = app.exe, key = main } ]
END
says 1 'nobody is asked: .*app.exe.sig will not fit' cs sign --list stale.conf --force --wait "$limit"

# A further file is not accepted, nor is an input that differs from the approved one only where its format signs nothing.
sed -i 's/, { files = app.exe, key = main }//' stale.conf
rm -rf signed
must cs sign --list stale.conf --force --wait "$limit"
says 0 'is whole' cs verify --list stale.conf
cp programs/app.exe signed/setup.exe
says 6 'does not cover signed/setup.exe' cs verify --list stale.conf
cp signed/app.exe programs
says 6 'app.exe lacks the SHA-256' cs verify --list stale.conf

# The evidence binds a file to its directory.
echo 'from = dist, sign = [ { files = "*/vendor.tar", key = main } ]' >moved.conf
must cs sign --list moved.conf --wait "$limit"
moved=$(cut -d' ' -f1 evidence/moved.conf.release)
must cs request download "$moved" --evidence
must cs verify dist/arm/vendor.tar signed/arm/vendor.tar.sig --evidence "$moved.evidence" --require key=main
for name in dist signed; do mv $name/arm $name/riscv; done
says 6 'approved under the path arm/vendor.tar' cs verify --list moved.conf

# A revoked OpenPGP key signs nothing more, and its releases are not whole.
cat >keys.conf <<END
version = 2, ring = local, lead = amber
keys = [ { name = retired, purpose = document, type = ed25519, threshold = 2, quorum = 2, agents = [ agents-amber, agents-basalt, agents-cobalt ] } ]
END
must cs key add keys.conf --wait "$limit"
must cs key public retired --as openpgp --user-id Retired -o retired.asc --wait "$limit"
echo 'from = dist, to = last, sign = [ { files = "x86/*", as = openpgp, key = retired } ]' >retired.conf
must cs sign --list retired.conf --wait "$limit"
must cs key openpgp revoke retired.asc -o revoked.asc --wait "$limit"
says 0 'is whole' cs verify --list retired.conf
install -D revoked.asc keys/retired.asc
says 13 'was revoked' cs verify --list retired.conf
rm -r keys
must cs key openpgp set retired revoked.asc
says 13 'was revoked' cs verify --list retired.conf
rm -r last
says 1 'retired was revoked' cs sign --list retired.conf
says 1 'retired was revoked' cs sign dist/x86/app.tar keys.conf --as openpgp --key retired
