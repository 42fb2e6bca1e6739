# shellcheck shell=bash disable=SC2154
# After all that, the ring signs the project's own tarball. One approver has a token, and each compares their own copy.
# The requester and one approver use the client archive.
unzip -q "$root"/deploy/target/countersign-client-*.zip -d 'client archive'
client_launcher=$(echo "$PWD/client archive"/*/bin/countersign)
says 1 'not in the client archive: install' "$client_launcher" up
must "$client_launcher" node new laptop --role requester --home laptop
cp "$(tarball)" countersign.tar.gz
id=$(ask sign countersign.tar.gz)
must at bo approve "$id" --document "$(tarball)" --yes
(
  # shellcheck disable=SC2317 # Called by at.
  cs() { "$client_launcher" "$@"; }
  must at fay approve "$id" --document "$(tarball)" --yes
)
must "$client_launcher" sign countersign.tar.gz --evidence --wait "$limit"
verifies countersign.tar.gz
says 0 'fay (person)' cs verify countersign.tar.gz countersign.tar.gz.sig --evidence countersign.tar.gz.evidence --require key=main
for device in cobalt dolomite; do must cs audit verify "$(directory_of $device)"; done
# Devices log their peers' heads every ten minutes. If that fell between a backup and the loss, the audit must report the lost entries.
for device in amber basalt; do
  if ! grep -rq node-rollback-accepted "$(directory_of $device)/log"; then
    must cs audit verify "$(directory_of $device)"
  else
    says 6 "missing .* which $device recorded" cs audit verify "$(directory_of $device)"
    has said 'all signatures good'
  fi
done
say "signed $(basename "$(tarball)"), SHA-256 $(sha256sum <countersign.tar.gz | cut -c1-64)"
