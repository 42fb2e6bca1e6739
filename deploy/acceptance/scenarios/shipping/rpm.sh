# shellcheck shell=bash disable=SC2154
# rpm accepts an Ed25519 signature, and a package that another key had signed. A damaged package is refused before any request.
# shellcheck source=deploy/acceptance/library/rpm.sh
. "$root/deploy/acceptance/library/rpm.sh"
cp "$root"/deploy/client/src/test/resources/rpm/{gpg-signed-v3,widget.src}.rpm .
must cs sign gpg-signed-v3.rpm widget.src.rpm --as rpm --key ed --wait "$limit"
must rpm_accepts "$work/ed.asc" gpg-signed-v3-signed.rpm widget-signed.src.rpm
must cs sign widget-signed.src.rpm --as rpm --hash sha512 --evidence -o again.rpm --wait "$limit"
must rpm_accepts "$work/main.asc" again.rpm
says 0 'good RPM signature of widget-2:1.0-1.src' cs verify again.rpm --evidence again.rpm.evidence --require key=main --ring local

head -c -1 widget.src.rpm >cut.rpm
says 1 'cut.rpm is damaged: its payload' cs sign cut.rpm --as rpm
lacks said 'request '
