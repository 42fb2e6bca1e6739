#!/usr/bin/env bash
# Three coordinators, each in its own process and with its own disk. Each kind of file is damaged, on the serving one and on a standby.
# The ring goes on, the coordinator repairs itself, and status says so. Then all disks fill during an election. Needs root.
[ -n "${OWN_MOUNTS:-}" ] || OWN_MOUNTS=1 exec unshare --mount bash "$0" "$@"
# shellcheck source=deploy/acceptance/scenarios/library.sh
. "$(dirname "$0")/../scenarios/library.sh"
coordinators=(coordinator-{1,2,3})
approvers='ada bo'
undo() {
  stop_command_server
  umount "$nodes"/coordinator-?/journal 2>/dev/null || true
}
mkdir "$work/step"
cd "$work/step"

causes() { cs status --format json 2>/dev/null | jq -r '.findings[] | "\(.cause) \(.subject)"'; }
# reports CAUSE NAME
reports() { causes | has_line -x "$1 coordinator $2"; }
is_good() { json 'all(.findings[]; .state == "advice" and (.cause | test("coordinator") | not))' cs status; }
serving() { cs status --format json 2>/dev/null | jq -r .coordinator; }
standby() { printf '%s\n' "${coordinators[@]}" | grep -vx "$(serving)" | sed -n 1p; }
change_byte() { printf '\377\1' | dd of="$1" bs=1 seek=40 conv=notrunc status=none; }
# Issues a certificate and revokes it, which reads and replaces the CRL.
revokes() {
  local pem
  pem=server-$(next server).pem
  finished ca issue server.csr --profile server -o "$pem"
  finished ca revoke "$pem" -o ca.crl
  openssl crl -in ca.crl -noout -text | has_line "$(openssl x509 -in "$pem" -noout -serial | cut -d= -f2)" || fail "the CRL lacks $pem"
}

new_cards ada bo
cheapen ada bo
must cs ring create --no-dealer --unattended --devices 2 --threshold 2 --heartbeat-sources 0 --coordinators 3 --people "$work/people/ada.enrol,$work/people/bo.enrol"
for name in "${coordinators[@]}"; do
  cp -a "$nodes/$name/journal" kept
  mount -t tmpfs -o size=320m,mode=700 tmpfs "$nodes/$name/journal"
  cp -a kept/. "$nodes/$name/journal" && rm -r kept
done
own_process "${coordinators[@]}"
must cs up --one-process --wait 600
eventually can_fail_over "${coordinators[@]}"
keep_public_key
share_connection
finished key add ca --type ed25519 --purpose x509,crl --unattended --yes
finished ca init --subject CN=Root -o root.pem
must openssl req -new -newkey ed25519 -nodes -keyout server.key -subj /CN=www.example.org -out server.csr
revokes
eventually is_good

# damage NAME GLOB...: changes a byte of the last file that each pattern matches in that coordinator's directory.
damage() {
  local pattern file
  for pattern in "${@:2}"; do
    file=$(compgen -G "$nodes/$1/$pattern" | sort | tail -n 1)
    change_byte "$file"
    basename "$file" >>damaged
  done
}
# repairs ROLE GLOB...: the role is serving or standby.
repairs() {
  local name file
  name=$($1)
  : >damaged
  damage "$name" "${@:2}"
  # A standby would only get the next CRL in place of the damaged one.
  [ "$1" = standby ] || revokes
  while read -r file; do eventually grep -rqF --include damage.txt "${file%%_*}" "$nodes/$name/journal/set-aside"; done <damaged
  [ "$1" = serving ] || revokes
  eventually reports coordinator-repaired "$name"
  eventually can_fail_over "${coordinators[@]}"
  rm -r "$nodes/$name/journal/set-aside"
  eventually is_good
  say "$name ($1) repaired $(xargs <damaged), $SECONDS s"
}
for role in serving standby; do
  repairs $role 'journal/ca/*/crl' 'records/*.jws' journal/raft/{votes,member.json} 'journal/raft/ratis/*/current/raft-meta.conf'
  repairs $role journal/events.journal
  repairs $role 'journal/raft/ratis/*/current/log_inprogress_*'
done

# Without the room to copy a journal, it stays damaged for as long as the check needs.
name=$(standby)
fallocate -l 200M "$nodes/$name/journal/filler"
change_byte "$nodes/$name/journal/events.journal"
eventually reports coordinator-repairing "$name"
must cs status
has said "$name  *has no vote" 'next loss can stop the ring' 'free some space'
says '[1-9]*' "$name" cs doctor
rm "$nodes/$name/journal/filler"
eventually reports coordinator-repaired "$name"
rm -r "$nodes/$name/journal/set-aside"
eventually is_good

file=$(document)
id=$(ask sign "$file")
approve "$id" ada
ids=$(cat "$nodes"/coordinator-?/journal/raft/member.json)
killed=$(serving)
kill_nodes "$killed"
for name in "${coordinators[@]}"; do cat /dev/zero >"$nodes/$name/journal/filler" 2>/dev/null || true; done
start_nodes "$killed"
for name in "${coordinators[@]}"; do soon '[1-9]*' "$name: has a full disk" cs status; done
lacks said regroup
rm "$nodes"/coordinator-?/journal/filler
eventually is_good
approve "$id" bo
must cs request download "$id" --output "$file.sig" --wait "$limit"
verifies_ed25519 "$file" "$public_key"
[ "$ids" = "$(cat "$nodes"/coordinator-?/journal/raft/member.json)" ] || fail "a full disk has cost a coordinator its id"
say "all disks filled during an election, and the half-approved request was signed once there was room, $SECONDS s"
