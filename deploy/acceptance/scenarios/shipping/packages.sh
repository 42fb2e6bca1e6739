# shellcheck shell=bash disable=SC2154
# A CI job asks for 20 RPMs as one batch, and ends. Two people compare their copies and approve once each. A later job, which has
# only the packages, collects, and rpm accepts all. An approver is told which of their copies differ.
# shellcheck source=deploy/acceptance/library/rpm.sh
. "$root/deploy/acceptance/library/rpm.sh"
make_rpms dist 20
sign=(sign --as rpm --key release --output signed/)
says '[45]' '' ci_job "${sign[@]}" dist/*.rpm --wait 0
id=$(asked)
rm -rf signed

cp -r dist copies
change_byte copies/widget-7-1.0-1.noarch.rpm -20
says 6 'copies/widget-7-1.0-1.noarch.rpm is not the document' at pia approve "$id" --document copies --yes
lacks said widget-8
cp dist/widget-7-* copies
for name in pia ravi; do says 0 'your copies match 20' at $name approve "$id" --document copies --yes; done
has said "$(sha256sum <dist/widget-7-1.0-1.noarch.rpm | cut -c1-64)" 'package: widget-7' 'version: 1.0-1' 'architecture: noarch'
lacks said WARNING

must ci_job "${sign[@]}" dist/widget-{20..1}-1.0-1.noarch.rpm --wait "$limit"
rpm_accepts "$work/release.asc" signed/widget-{1..20}-1.0-1.noarch.rpm

# rpmsign sends only the package's header, which the approver's package confirms.
cp dist/widget-1-* hooked.rpm
says '[1-9]*' 'request ' rpmsign -D '_gpg_name release' --addsign hooked.rpm \
  -D "__gpg_sign_cmd $countersign countersign sign %{__plaintext_filename} --as openpgp --binary --key release --wait 0 -o %{__signature_filename}"
id=$(asked)
says 6 'is not the document' at pia inbox "$id" --document dist/widget-2-*
says 0 'signs your copy in the format rpm' at pia inbox "$id" --document dist/widget-1-*
must cs request cancel "$id"
