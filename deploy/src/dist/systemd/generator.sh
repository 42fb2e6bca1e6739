#!/bin/sh
# A systemd.generator(7): hides from each unit the directories in which this host's other parties keep secrets, and shows it its token.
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
      hide "$1" "$other"/token-*.pin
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
for template in countersign countersign-serve countersign-backup; do
  mkdir -p "$output/$template@.service.d"
  printf '%s\n' '[Unit]' Wants=reload-for-countersign.service After=reload-for-countersign.service >"$output/$template@.service.d/mounts.conf"
done
[ -d "$nodes" ] || : >"$output/countersign-unread"
for enabled in /etc/systemd/system/multi-user.target.wants/countersign@*.service; do
  [ ! -h "$enabled" ] || [ -f "$nodes/$(basename "${enabled##*@}" .service)/node.conf" ] || : >"$output/countersign-unread"
done

# token_values FILE NAME: prints the paths that a token.json has under a name, which is a pattern.
token_values() { head -c 65536 "$1" | grep -aoE "\"$2\" *: *\"/[^\"]*" | sed 's/.*"//'; }

# token_paths FILE: prints the files and directories of a token's library: those that its variables name, or else its defaults.
token_paths() {
  token_values "$1" '[A-Z][A-Za-z0-9_]*'
  if mentions "$1" libsofthsm2; then
    { token_values "$1" SOFTHSM2_CONF | grep . || printf '%s\n' "$nodes/.config/softhsm2/softhsm2.conf" /etc/softhsm/softhsm2.conf; } | while read -r conf; do
      [ -f "$conf" ] || continue
      echo "$conf"
      head -c 65536 "$conf" | sed -nE 's/^[[:space:]]*directories\.tokendir[[:space:]]*=[[:space:]]*([^#[:space:]]+).*/\1/p'
    done
  fi
  if mentions "$1" tpm2_pkcs11 && ! mentions "$1" TPM2_PKCS11_STORE; then printf '%s\n' /etc/tpm2_pkcs11 "$nodes/.tpm2_pkcs11"; fi
}

# reach_tokens UNIT FILE...: lets a unit use the tokens that these files name. File permissions still apply, so the user gains no right.
reach_tokens() {
  settings=$output/$1.service.d
  paths=
  shift
  for file; do
    [ -f "$file" ] || continue
    mkdir -p "$settings"
    {
      echo '[Service]'
      # Any other library may need a TPM, or a device on USB or PCI.
      if token_values "$file" module | grep -qvE '/(libsofthsm2|p11-kit-client)\.so$'; then echo PrivateDevices=no; fi
      for path in $(token_paths "$file" | grep -axE '(/\.?[A-Za-z0-9_-][A-Za-z0-9._-]*)+/?'); do
        paths=$paths:$path
        [ -f "$path" ] || echo "ReadWritePaths=-$path"
      done
      echo "Environment=COUNTERSIGN_TOKEN_PATHS=${paths#:}"
    } >>"$settings/token.conf"
  done
}

reach_tokens countersign-backup@ "$nodes"/*/token.json
for own in "$nodes"/*; do
  if [ -f "$own/node.conf" ]; then
    hide "countersign@${own##*/}" "$nodes"/rings/*/client* "$servers/rings" "$servers/joining" "$servers"/*/rings
    hide_nodes "countersign@${own##*/}" "$own/node.conf"
    reach_tokens "countersign@${own##*/}" "$own/token.json"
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
