# shellcheck shell=bash disable=SC2154
# A CI job asks for the signature of a boot loader, and ends. Two people compare their copies, a later job collects, and sbverify accepts it.
cp /usr/lib/systemd/boot/efi/systemd-boot*.efi boot.efi
sign=(sign boot.efi --as authenticode --key release --certificate "$work/release.crt" --output signed/)
says '[45]' '' ci_job "${sign[@]}" --wait 0
id=$(asked)
rm -rf signed

cp boot.efi changed.efi
change_byte changed.efi 5000
says 6 'changed.efi is not the document' at pia approve "$id" --document changed.efi --yes
says 0 'stated by the requester' at pia inbox "$id"
for name in pia ravi; do says 0 'confirmed by your copy' at $name approve "$id" --document boot.efi --yes; done
has said "$(sha256sum <boot.efi | cut -c1-64)" 'type: uefi'
lacks said WARNING

must ci_job "${sign[@]}" --wait "$limit"
says 0 'Signature verification OK' sbverify --cert "$work/root.pem" signed/boot.efi

# The signed bytes are short for a binary of any size, yet a large one needs a copy.
truncate -s 2M changed.efi
id=$(ask sign changed.efi --as authenticode --key release --certificate "$work/release.crt")
says 1 'name your own copy' at pia approve "$id" --yes
must cs request cancel "$id"
