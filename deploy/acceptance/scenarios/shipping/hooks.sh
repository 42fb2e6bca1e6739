# shellcheck shell=bash disable=SC2154
# Tools that call sign: piped input gets a name, and a hook of reprepro that timed out leaves nothing in the way.
echo "header of $PWD" >header
must cs sign - --name piped.rpm --as openpgp -o out/ --evidence --wait "$limit" <header
says 0 'document .*piped.rpm' cs request list --text "$(sha256sum header | cut -d' ' -f1)"
says 0 'the document confirms' cs verify header out/piped.rpm.asc --evidence out/piped.rpm.asc.evidence --require key=main

mkdir conf
printf 'Codename: stable\nComponents: main\nArchitectures: amd64\nSignWith: !sign\n' >conf/distributions
cat >conf/sign <<HOOK
#!/bin/sh
exec "$CS" sign "\$1" --as openpgp-clear -o "\$2" \$OPTIONS
HOOK
chmod +x conf/sign
export_with() {
  sed -i "/^Label/d; 1a Label: $(next document)" conf/distributions
  OPTIONS=$* reprepro export
}
says 255 'exit code [45]' export_with --key release --wait 0
says 255 'the input changed' export_with --key release --wait 0
says 255 'exit code 3' export_with --key release --wait 0 --or-cancel
grep -q 'for other input, and is now refused' said || fail "the earlier request stays open: $(excerpt said)"
must export_with --key main --wait "$limit" --or-cancel
says 0 good cs verify dists/stable/InRelease --public-key "$work/main.pem"
