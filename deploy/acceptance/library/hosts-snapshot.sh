# shellcheck shell=bash disable=SC2154 # hosts.sh sets the variables.
# Saves the disks of all hosts of hosts.sh, and boots hosts from them, so that several checks share one set-up.

# Prints the hosts that exist, each template before its copies.
all_hosts() {
  local host
  while read -r host; do [ ! -d "$hosts/$host" ] || echo "$host"; done < <(awk '!/^#/ && $3 { print $3 }' "$hosts/names")
}
destroy_all_hosts() {
  local host
  for host in $(all_hosts | tac); do host_destroy "$host"; done
}

# snapshot_save DIRECTORY: shuts the hosts down, and moves their disks there.
snapshot_save() {
  local host booted=()
  for host in $(all_hosts); do host_is_off "$host" || booted+=("$host"); done
  host_off "${booted[@]}"
  rm -rf "$1" "$1.new"
  for host in $(all_hosts); do
    mkdir -p "$1.new/$host"
    cp -a "$hosts/$host"/{changes,template} "$1.new/$host"
  done
  cp "$hosts/names" "$1.new"
  all_hosts >"$1.new/all"
  printf '%s\n' "${booted[@]}" >"$1.new/booted"
  mv "$1.new" "$1"
  destroy_all_hosts
}

# snapshot_boot DIRECTORY: replaces all hosts by those of the snapshot, at their former addresses.
snapshot_boot() {
  local host booted
  destroy_all_hosts
  cat "$1/names" >"$hosts/names"
  for host in $(<"$1/all"); do
    cp -a "$1/$host" "$hosts"
    host_mount "$host"
    host_connect "$host"
  done
  mapfile -t booted <"$1/booted"
  host_boot "${booted[@]}"
}

# Prints a hash of all that a set-up uses.
snapshot_inputs() {
  { echo "$HOSTS_ROOT" && cat "$root"/deploy/{target/countersign.deb,acceptance/library/*.sh,docs/guides/*.md,docs/operate/backups.md,docs/setup/tokens.md}; } | sha256sum
}
# A ring that was off for days would rightly report its backups as overdue, so a snapshot serves for twelve hours.
snapshot_fits() { [ "$(cat "$1/inputs" 2>/dev/null)" = "$(snapshot_inputs)" ] && [ -n "$(find "$1/inputs" -mmin -720)" ]; }

# from_snapshot NAME COMMAND: boots the hosts that the command sets up. It runs only if no check has left a snapshot that fits.
# KEEP_SNAPSHOT=1 takes any snapshot of that name, for work on a check.
from_snapshot() {
  local lock snapshot=$root/target/snapshots/$1
  mkdir -p "${snapshot%/*}"
  exec {lock}>"$snapshot.lock"
  flock "$lock"
  if ! snapshot_fits "$snapshot" && [[ -z ${KEEP_SNAPSHOT:-} || ! -d $snapshot ]]; then
    "$2"
    snapshot_save "$snapshot"
    snapshot_inputs >"$snapshot/inputs"
  fi
  flock --unlock "$lock"
  snapshot_boot "$snapshot"
}
