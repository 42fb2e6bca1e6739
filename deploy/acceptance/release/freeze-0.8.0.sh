#!/usr/bin/env bash
# Freezes one sample of every format that release 0.8.0 added or changed: RELEASES=FOLDER freeze-0.8.0.sh ARCHIVE.tar.gz
# FOLDER/0.8.0 is a built checkout of the release, which writes everything. Version080SamplesIT, the scenario stored and the check
# stored-laptops open the archive. Needs root, this checkout's built tests, binutils, jq, libfaketime, libsodium and rpm. Its keys protect nothing.
version=0.8.0
here=$(realpath "$(dirname "$0")")
# shellcheck source=deploy/acceptance/release/freeze-library.sh
. "$here/freeze-library.sh"
# shellcheck source=deploy/acceptance/library/rpm.sh
. "$here/../library/rpm.sh"
share_one_process

make_cards() {
  local person
  for person in ada bo cy; do
    new_pin $person
    as $person 0 card new $person
  done
  test_program agent.internal.CheapCards ada bo cy
}

start_team() {
  local up=(up --one-process --bits 2048 --heartbeat-sources 0 --coordinators 3 --people 'ada.enrol,bo.enrol,cy.enrol'
    --formats 'rpm,jar,authenticode,openpgp' --publisher 'Example <release@example.org>')
  exits 4 "${up[@]}" --wait 30
  cs connection --output team.connection --force
  with_approvals "$countersign" "${up[@]}"
  cs key public packages -o team-main.pem
}

finish_generated_list() {
  make_rpms dist 1
  echo 'a member' >member.txt
  jar --create --file dist/app.jar member.txt
  tar -czf dist/app.tar.gz --owner=0 --group=0 member.txt
  printf '.globl start\nstart: ret\n' | as_program dist/app.exe
  COPY=dist with_approvals "$countersign" sign --list signing.conf
}
# as_program FILE: assembles the input for Windows.
as_program() { command as -o "$work/app.o" && objcopy -O pe-x86-64 "$work/app.o" && ld -m i386pep -s --subsystem 3 -e start -o "$1" "$work/app.o"; }

# two_files NAME [SETTING]: writes the list NAME.conf and its inputs.
two_files() {
  local name
  mkdir -p "$1"/in/{arm,x86}
  for name in arm x86; do echo "$1 for $name" >"$1/in/$name/app.txt"; done
  echo "from = $1/in, to = $1/signed, evidence = $1/evidence, ${2:+$2, }sign = [ { files = \"**/*.txt\", as = openpgp, key = packages } ]" >"$1.conf"
}
finish_list_without_paths() {
  two_files unsigned-paths
  COPY=unsigned-paths/in with_approvals "$countersign" sign --list unsigned-paths.conf
}

# The CA's parent is outside the ring.
import_chain() {
  with_approvals "$countersign" key add issuing --purpose x509,crl --yes
  cs key public issuing -o issuing.pub
  certificate parent '/CN=Example Parent'
  printf 'basicConstraints=critical,CA:true\nkeyUsage=critical,keyCertSign,cRLSign\n' >"$work/extensions"
  openssl req -new -key parent.key -subj '/CN=Example Issuing CA' |
    openssl x509 -req -force_pubkey issuing.pub -CA parent.pem -CAkey parent.key -days 3000 -extfile "$work/extensions" -out issuing.pem
  cs ca import issuing.pem parent.pem --key issuing
  openssl req -new -nodes -newkey ed25519 -keyout leaf.key -out leaf.csr -subj /CN=leaf.example.org
  with_approvals "$countersign" ca issue leaf.csr --key issuing --profile server -o leaf.pem
  with_approvals "$countersign" ca revoke leaf.pem --key issuing --reason key-compromise -o issuing.crl
}

make_tokens() {
  local config
  cs down
  for config in "$team"/nodes/coordinator*/node.conf; do echo 'coordinator.tokens = on' >>"$config"; done
  cs up --one-process --wait 300
  cs member token create monitor --output monitor.token
  cs member token create former --output former.token
  cs member token end former
  "$countersign" member token certificates >coordinators.pem
}

# Bo has approved the list.
leave_list_waiting() {
  two_files waiting 'signed-paths = true, one-evidence-file = true'
  exits 4 sign --list waiting.conf --valid 168 --wait 0 --format json
  sed -n '/^{/,$p' "$work/said" | jq -nr input.id >waiting.id
  as bo 0 approve "$(cat waiting.id)" --document waiting/in --yes
}

stop_team() {
  cs ring record --state team.state
  cs down
}

# The order would change the stored ring, so a copy of it gets that.
order_a_regroup() {
  cp -a "$COUNTERSIGN_HOME" "$work/copy"
  COUNTERSIGN_HOME=$work/copy cs node regroup coordinator-2 --from coordinator-1
  install -D -t regrouping "$work/copy/rings/team/nodes/coordinator-2/journal/raft-regroup.json"
}
# This ring has no sites, and that of release 0.7.0 does.
shut_out_a_site() {
  mkdir "$work/sites"
  tar -xzf "$root/deploy/src/test/resources/released/0.7.0/samples.tar.gz" -C "$work/sites" --no-same-owner --exclude="*/nodes/basalt*" home
  COUNTERSIGN_HOME=$work/sites/home cs member shut-out basalt
  install -D -t shutting-out "$work/sites/home/rings/team/nodes/amber/shut-out"
}

make_laptops() { env -u COUNTERSIGN_RING bash "$here/freeze-0.8.0-laptops.sh" "$LAUNCHER" "$PWD/laptops"; }

freeze shut_out_a_site make_laptops make_cards start_team finish_generated_list finish_list_without_paths import_chain make_tokens \
  leave_list_waiting stop_team order_a_regroup
