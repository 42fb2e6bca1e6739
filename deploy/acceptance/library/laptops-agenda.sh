# shellcheck shell=bash disable=SC2154
# Prepares the agenda of docs/setup/laptops.md, and has gpg, sq, apt and openssl judge what the meetings have made.
# The machine "online" has the online ring, and "user" has never seen either ring.

# write_agenda: makes twenty developers' keys and the online ring, and gives Ada the guide's agenda with its files.
write_agenda() {
  send ada master.asc online
  says online 0 'countersign up --one-process --heartbeat-sources 0 --bits 2048 --formats apt --master master.asc --wait 10m'
  values[SUBKEY]=$(grep -oPm 1 'subkey = "\K[0-9A-F]{40}' "$work/said")
  # shellcheck disable=SC2016 # For that machine's shell.
  says online 0 'for n in $(seq 20); do gpg --batch --passphrase "" --quick-generate-key "Dev $n <dev$n@example.org>" ed25519 || exit; done'
  on online 'gpg --armor --export >developers.asc'
  mapfile -t developers < <(on online 'gpg --with-colons --list-keys' 2>/dev/null | awk -F: '$1 == "fpr" { print $10 }')
  [ "${#developers[@]}" -eq 20 ] || fail "gpg has made ${#developers[@]} keys"
  send online packages-offer.asc ada
  send online developers.asc ada
  awk '/^```/ { inside = ($0 == "```hocon"); next } inside' "$page" |
    sed "s/SUBKEY/${values[SUBKEY]}/; s/DEVELOPERS/$(printf '"%s",' "${developers[@]}")/" >"$work/ada/agenda.conf"
}

# verify_published: checks the files that Ada's minutes have for publishing, as a user would.
verify_published() {
  local master developer
  master=$(fingerprint ada '--show-keys master.asc')
  cp -r "$(minutes_of ada)" "$work/user/minutes"
  cp "$work"/ada/{master.asc,root.pem} "$work/user"
  says user 0 "countersign audit minutes minutes --ring $(ring_fingerprint ada)" 'complete: the' '22 files to publish' "${developers[@]}"
  [ ! -e "$work/user/.countersign/rings" ] || fail "the user's machine knows a ring"

  says user 0 'gpg --batch --import master.asc minutes/publish/primary.asc minutes/publish/certified/*.asc'
  says user 0 "gpg --list-options show-unusable-uids --with-subkey-fingerprints --list-keys $master" \
    '[expires: 2033-04-' '[ revoked] Example <keys@example.org>' '[ unknown] Example <archive@example.org>' "${values[SUBKEY]}" '[S] [expires: 2032-05-11]'
  says user 0 'gpg --with-colons --check-signatures @example.org'
  [ "$(grep -cE "^sig:!:+[0-9]+:${master: -16}:[0-9]+:[0-9]+:.*:1[0-3]x:" "$work/said")" -eq 20 ] || fail "gpg does not accept twenty certifications: $(cat "$work/said")"

  says user 0 'sq inspect minutes/publish/primary.asc' 'Expiration time: 2033-04-' "Subkey: ${values[SUBKEY]}" 'Expiration time: 2032-05-11' 'Revoked:'
  ! has_line Invalid "$work/said" || fail "sq rejects a part of the key: $(cat "$work/said")"
  for developer in "${developers[@]}"; do
    says user 0 "sq inspect --certifications minutes/publish/certified/$developer.asc" "certifier: $master"
  done

  says user 0 'openssl crl -in minutes/publish/root.crl -CAfile root.pem -noout -nextupdate' 'verify OK' 'nextUpdate=May 11'
  say "the minutes verify on a new machine, and gpg, sq and openssl accept all that they publish"
}

# sign_repository: the online ring signs an apt repository, which must verify with the key that the meeting has published.
sign_repository() {
  local name id
  mkdir -p "$work"/online/{example/DEBIAN,dist/apt/{pool,dists/stable/main/binary-all}}
  printf 'Package: example\nVersion: 1.0\nArchitecture: all\nMaintainer: Example <archive@example.org>\nDescription: an example\n' >"$work/online/example/DEBIAN/control"
  says online 0 'chmod 755 example/DEBIAN && dpkg-deb --root-owner-group --build example dist/apt/pool && cd dist/apt &&
    apt-ftparchive packages pool >dists/stable/main/binary-all/Packages &&
    apt-ftparchive -o APT::FTPArchive::Release::Suite=stable release dists/stable >~/Release && mv ~/Release dists/stable && cp -r ~/dist ~/own'
  says online 4 'countersign sign --list signing.conf --wait 0'
  id=$(grep -oE '[0-9a-f]{64}' "$work/said" | tail -n 1)
  for name in ada alan; do
    says online 0 "countersign approve $id --document own --yes --card .countersign/people/local/$name.card --pin-file .countersign/people/local/$name.pin"
  done
  says online 0 'countersign sign --list signing.conf --wait 10m && cp -r dist/apt signed && countersign down'
  [ "$(fingerprint online '--show-keys keys/packages.asc')" = "$(fingerprint ada '--show-keys master.asc')" ] || fail "keys/packages.asc is not the master key"

  cp -r "$work/online/signed/apt" "$work/user/repo"
  mkdir -p "$work"/user/apt/{etc/apt/{apt.conf.d,preferences.d},var/lib/apt/lists/partial,var/cache/apt/archives/partial}
  echo "deb [arch=all signed-by=$work/user/minutes/publish/primary.asc] file:$work/user/repo stable main" >"$work/user/apt/etc/apt/sources.list"
  printf 'Dir "%s";\nDir::State::status "/dev/null";\n' "$work/user/apt" >"$work/user/apt.conf"
  says user 0 'export APT_CONFIG=apt.conf && apt-get update --error-on=any && apt-cache show example' 'Version: 1.0'
  says user 0 'sq verify --signer-cert minutes/publish/primary.asc repo/dists/stable/InRelease' '1 good signature'
  say "apt and sq accept the repository that the online ring has signed with its subkey"
}

# places_of_signature FILE TYPE DIRECTORY...: prints the files there that have the first signature of that type in an Ed25519 key's file.
# It looks for the signature's second half, because the devices' public nonces give the first.
places_of_signature() {
  local directory half
  half=$(on user "gpg --list-packets --verbose $1" 2>/dev/null | awk -v type="$2" '/sigclass/ { wanted = ($NF == type) } wanted && $1 == "data:" && ++seen == 2 { print $2 }')
  [ "${#half}" -ge 48 ] || fail "$1 has no signature of type $2"
  basenc --base16 --decode <<<"${half: -48}" >"$work/signature"
  for directory in "${@:3}"; do /usr/bin/python3 "$root/deploy/acceptance/library/find-secrets.py" "$directory" "$work/signature"; done
}

# verify_safe DIRECTORY...: the certificate in the safe revokes the key, and none of these directories has its signature.
# Each has the key's self-signature, which shows that the search works.
verify_safe() {
  local directory found
  [ "$(ls -A "$work/safe")" = revoked.asc ] || fail "the safe has further files: $(ls -A "$work/safe")"
  says user 0 'mkdir -p -m 700 revoked && gpg --homedir revoked --import ../ada/master.asc ../safe/revoked.asc && gpg --homedir revoked --list-keys' '[revoked: '
  says user 0 'sq inspect ../safe/revoked.asc' 'Revoked:'
  for directory; do
    found=$(places_of_signature ../ada/master.asc 0x13 "$directory")
    [ -n "$found" ] || fail "the search misses an ordinary signature in $directory"
  done
  found=$(places_of_signature ../safe/revoked.asc 0x20 "$@")
  [ -z "$found" ] || fail "the revocation is outside the safe: $found"
  say "gpg and sq accept the revocation in the safe, and none of $# directories has its signature"
}

# verify_minutes_withhold MINUTES...: they have the devices' partial signatures for every request but the revocation.
# A search cannot show that, because minutes hold these values in place of the signatures.
verify_minutes_withhold() {
  local minutes id withheld
  for minutes; do
    id=$(grep -oP '[0-9a-f]{12}(?=  revoke key )' "$minutes/minutes.txt") || fail "$minutes does not list the revocation"
    withheld=$(tail -n +2 "$minutes/evidence/1.evidence" | base64 --decode |
      python3 -c 'import sys, zlib; sys.stdout.buffer.write(zlib.decompress(sys.stdin.buffer.read()))' |
      jq --slurp --raw-output 'map(objects) | map(select(.signers)) as $attempts
        | .[] | select(.path and .signature == "" and all($attempts[.attempt].signers[]; .y == "")) | .path[:12]')
    [ "$withheld" = "$id" ] || fail "$minutes withholds the values of '$withheld', and not just those of the revocation $id"
  done
  say "the minutes list the revocation without its partial signatures"
}

# back_up LAPTOP HOLDER: backs up its three parties during a meeting. The custodians are its own holder and that one.
back_up() {
  local command="countersign backup $1-laptop{,-coordinator,-requester} --custodians $1,$2 --need 2 -o ../backups --yes"
  says "$1" 4 "$command --wait 0"
  approve_as ends "${present[@]:0:3}"
  says "$1" 0 "$command --wait 10m"
}
# restore_elsewhere LAPTOP HOLDER: opens those backups into $work/restored, because a search finds nothing in an encrypted file.
restore_elsewhere() {
  (umask 077 && echo 'only for this test' >"$work/pin")
  says "$1" 4 "countersign backup restore ../backups/* --home ../restored --fingerprint $(ring_fingerprint "$1") --card $1.card --card ../$2/$2.card --pin-file ../pin --pin-file ../pin --yes --wait 0"
}
