# shellcheck shell=bash disable=SC2154
# The ring that freeze-0.5.0.sh stored starts under this build. Its waiting requests are compared, approved and collected: with FULL=1
# those of every format.
open_team 0.5.0
mkdir builds
sed -i "s|/var/tmp/countersign-builds|$PWD/builds|" "$nodes"/{quay,dock}/rebuilder.conf
must cs up --one-process --wait 600

# Ada has approved each.
folders=(waiting/{main-{raw,rpm-batch,authenticode},ed-{openpgp-batch,minisign}})
[ -z "${FULL:-}" ] || folders=(waiting/*)
for folder in "${folders[@]}"; do
  # The freezing script noted each command as it typed it for that release.
  read -ra words < <(sed 's/ --valid / --valid-for /' "$folder/command")
  copy=${words[1]}
  [[ $folder != *-batch ]] || copy=dist
  must at bo approve "$(cat "$folder/id")" --document "$copy" --signed-text Widget --yes
  if [[ $folder == *minisign ]]; then
    # The second request is this build's.
    soon 4 'people 0 of 2' cs "${words[@]}" --wait 1
    second=$(grep -oE '\b[0-9a-f]{64}\b' said | tail -n 1)
    for name in ada bo; do must at $name approve "$second" --document "$copy" --yes; done
  fi
  must cs "${words[@]}" --wait "$limit"
done
must openssl dgst -sha256 -verify team-people-main.pem -signature waiting/main-raw/a.txt.sig dist/a.txt

signs
cp "$file" builds
must cs sign "$file" --key built --as openpgp --evidence --wait "$limit"
must cs verify "$file" "$file.asc" --evidence "$file.asc.evidence" --require key=built --require rebuilders=2

# The coordinator's copies answer without the requester's.
rm -r "$nodes"/../client/openpgp-*.pgp "$nodes/../backup-receipts"
must cs key public ed --as openpgp -o stored.asc
must cmp ed.asc stored.asc
says 0 'amber.* current' cs backup list

upgrades 5
signs
must cs verify rebuilt rebuilt.sig --evidence rebuilt.evidence --require key=built --require rebuilders=2
stop_ring
