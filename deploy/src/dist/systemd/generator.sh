#!/bin/sh
# A systemd.generator(7): hides from each unit the directories in which this host's other parties keep secrets.
# It runs at boot, and with 'systemctl enable' and 'daemon-reload'. keep-apart.pl also closes what appears later, and /proc.
export LC_ALL=C
output=$1
nodes=/var/lib/countersign
servers=/var/lib/countersign-serve

# hide UNIT PATH...: the user countersign chooses these names, so only plain ones reach a unit.
hide() {
  settings=$output/$1.service.d
  shift
  mkdir -p "$settings"
  [ -e "$settings/apart.conf" ] || echo '[Service]' >"$settings/apart.conf"
  for path; do
    case $path in
      *[!A-Za-z0-9/._-]*) ;;
      /*) [ -h "$path" ] || echo "InaccessiblePaths=-$path" >>"$settings/apart.conf" ;;
    esac
  done
}
mentions() { [ -f "$1" ] && grep -qF -- "$2" "$1"; }
names_node() { mentions "$1" "$nodes/$2/" || mentions "$1" "/nodes/$2/" || mentions "$1" "../$2/"; }

# hide_nodes UNIT SETTINGS: all but its own, and those whose files its settings name. Records stay, for heartbeat sources.
hide_nodes() {
  hide "$1" "$nodes/joining" "$nodes/.ssh" "$nodes"/*.backups "$nodes"/rings/.*.ceremony "$nodes"/rings/.*.restoring "$nodes"/rings/*/*.old
  for other in "$nodes"/*; do
    if [ -f "$other/node.conf" ] && [ "$(realpath "$other/node.conf")" != "$(realpath -m "$2")" ] && ! names_node "$2" "${other##*/}"; then
      for folder in keys shares guard held console service journal log; do hide "$1" "$other/$folder"; done
      sed -nE 's/.*(pin|passphrase)-file"? *[=:] *"?(\/[^", }]*).*/\2/p' "$other/node.conf" | while read -r file; do
        mentions "$2" "$file" || hide "$1" "$file"
      done
    fi
  done
}

# At boot, generators run before a separate /var is mounted. The units then wait for the mounts, and for a second run.
cat >"$output/reload-for-countersign.service" <<UNIT
[Unit]
Description=Generate the settings that keep Countersign's units apart
RequiresMountsFor=$nodes $servers
ConditionPathExists=$output/countersign-unread

[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=systemctl daemon-reload
UNIT
for template in countersign countersign-serve; do
  mkdir -p "$output/$template@.service.d"
  printf '%s\n' '[Unit]' Wants=reload-for-countersign.service After=reload-for-countersign.service >"$output/$template@.service.d/mounts.conf"
done
[ -d "$nodes" ] || : >"$output/countersign-unread"
for enabled in /etc/systemd/system/multi-user.target.wants/countersign@*.service; do
  [ ! -h "$enabled" ] || [ -f "$nodes/$(basename "${enabled##*@}" .service)/node.conf" ] || : >"$output/countersign-unread"
done

for own in "$nodes"/*; do
  if [ -f "$own/node.conf" ]; then
    hide "countersign@${own##*/}" "$nodes"/rings/*/client* "$servers/rings" "$servers/joining" "$servers"/*/rings
    hide_nodes "countersign@${own##*/}" "$own/node.conf"
  fi
done
# A backup holds the passphrase of the shares, so its unit gets the credentials that root gave to the nodes.
mkdir -p "$output/countersign-backup@.service.d"
{
  echo '[Service]'
  for enabled in /etc/systemd/system/multi-user.target.wants/countersign@*.service; do
    node=$(basename "${enabled##*@}" .service)
    grep -hsE '^[[:space:]]*LoadCredential(Encrypted)?=.' "/etc/systemd/system/countersign@$node.service.d"/*.conf | sed "s/%i/$node/g"
  done
} >"$output/countersign-backup@.service.d/credentials.conf"
for server in acme ca timestamp; do
  unit=countersign-serve@$server
  options=/etc/default/countersign-$server
  hide_nodes "$unit" "$options"
  if [ "$server" = acme ]; then
    hide "$unit" "$servers/ca/rings"
  elif [ -d "$servers/$server/rings" ] && mentions "$options" "$servers/$server"; then
    hide "$unit" "$servers/rings"
  else
    hide "$unit" "$servers"/rings/*/client/acme
  fi
done
