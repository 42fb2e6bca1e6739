# shellcheck shell=bash
# Sourced instead of lib.sh by scripts that need several hosts. Each host has its own root file system, systemd and network address.
# The script starts again in namespaces of its own: no traffic leaves them, and the kernel ends all hosts with it. Needs root.
#
#   host_new NAME [TEMPLATE]   makes a Debian host with Java, blank or as a copy of a host that is off, and boots it
#   on [USER@]HOST COMMAND     runs a shell command in the user's home directory, by default as root
#   host_user HOST USER        adds a user who may use sudo
#   host_path HOST PATH        prints where a file of a running host is seen from outside
#   host_reboot, host_off, host_boot NAME...
#   host_destroy, host_cut, host_mend NAME
#   host_block NAME tcp|udp PORT FROM   drops what arrives there from that host, until host_mend
#   host_deafen NAME [FROM]             drops all that arrives, or all from that host, until host_mend
#   host_freeze NAME                    stops all its processes, until host_mend
#   host_forget NAME                    drops the packets of its present TCP connections from now on, as a firewall that forgot them
#   host_far, host_near NAME...         puts a round trip of 80 ms and 1 % loss between any two of these hosts, or takes them away
#
# Hosts know each other as NAME.example.org. A script that sets HOSTS_IMAGE=ansible first gets that image of hosts-root.sh.
if [ -z "${HOSTS_CGROUP:-}" ]; then
  set -euo pipefail
  cgroups=$(findmnt --noheadings --first-only --types cgroup2 --output TARGET || true)
  own=$cgroups$(sed -n 's/^0:://p' /proc/self/cgroup)
  if [ -z "$cgroups" ] || ! unshare --net --pid --fork --mount-proc true || ! HOSTS_CGROUP=$(mktemp -d "$own/countersign-hosts.XXXXXX"); then
    echo "   FAILED: this machine gives no namespaces or no cgroup2 (they take root), so that no host can boot" >&2
    exit 1
  fi
  # The cgroups outlive the namespaces.
  trap 'for _ in {1..50}; do find "$HOSTS_CGROUP" -depth -type d -delete 2>/dev/null && break; sleep 0.2; done' EXIT
  HOSTS_ROOT=$(bash "$(dirname "${BASH_SOURCE[0]}")/hosts-root.sh" "${HOSTS_IMAGE:-plain}")
  export HOSTS_ROOT HOSTS_CGROUP
  unshare --net --pid --mount-proc --kill-child bash "$0" "$@"
  exit
fi
# shellcheck source=../lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"

hosts=$work/hosts
mkdir "$hosts"
echo '127.0.0.1 localhost' >"$hosts/names"
mount -t tmpfs none /run
# systemd-nspawn takes the layout of cgroups from here, and systemd confines units only with version 2.
mkdir /run/cgroup
mount --bind "$(findmnt --noheadings --first-only --types cgroup2 --output TARGET)" /run/cgroup
hosts_cgroup=/sys/fs/cgroup$(sed -n 's/^0:://p' /proc/self/cgroup)/${HOSTS_CGROUP##*/}
mount --move /run/cgroup /sys/fs/cgroup
mkdir "$hosts_cgroup/script.scope"
echo 0 >"$hosts_cgroup/script.scope/cgroup.procs"
ip link set lo up
ip link add lan up type bridge

# What the script and all hosts have used.
cpu_seconds() { awk '$1 == "usage_usec" { print int($2 / 1e6) }' "$hosts_cgroup/cpu.stat"; }
host_address() { awk -v name="$1" '!/^#/ && $3 == name { print $1 }' "$hosts/names"; }
host_path() { echo "$hosts/$1/root$2"; }
# The process id of the host's systemd.
host_init() { head -n 1 "$hosts_cgroup/$1/payload/init.scope/cgroup.procs" 2>/dev/null | grep .; }
host_is_off() { ! grep -qs 'populated 1' "$hosts_cgroup/$1/cgroup.events"; }

on() {
  local user=root host=${1#*@} init
  [[ $1 != *@* ]] || user=${1%@*}
  init=$(host_init "$host") || { echo "$host is not running" >&2 && return 255; }
  # shellcheck disable=SC2016 # For the inner shell.
  nsenter --target "$init" --all setpriv --reuid "$user" --regid "$user" --init-groups --reset-env \
    bash -c 'cd; [ ! -f /etc/environment ] || { set -a; . /etc/environment; set +a; }; eval "$1"' bash "$2"
}

host_new() {
  local dir=$hosts/$1 address names
  address=192.0.2.$(($(wc -l <"$hosts/names") + 10))
  mkdir -p "$dir/changes"
  echo "${2:-}" >"$dir/template"
  host_mount "$1"
  echo "$1" >"$dir/root/etc/hostname"
  systemd-id128 new >"$dir/root/etc/machine-id"
  touch "$dir/root/etc/hosts"
  # Their runs would hold the lock of dpkg.
  rm -f "$dir"/root/etc/systemd/system/timers.target.wants/*
  : >"$dir/root/etc/resolv.conf"
  # The name of a destroyed host moves to the new address. The other hosts have this file mounted, and must never find it empty.
  names=$(sed "/ $1\$/s/^./#/" "$hosts/names")
  printf '%s\n' "$names" "$address $1.example.org $1" 1<>"$hosts/names"
  host_connect "$1"
  host_boot "$1"
}
host_mount() {
  local dir=$hosts/$1 template
  template=$(<"$dir/template")
  mkdir "$dir"/{work,root}
  mount -t overlay overlay -o "volatile,lowerdir=${template:+$hosts/$template/changes:}$HOSTS_ROOT,upperdir=$dir/changes,workdir=$dir/work" "$dir/root"
}
host_connect() {
  echo lan >"$hosts/$1/bridge"
  ip netns add "$1"
  ip link add name "$1" up master lan type veth peer name eth0 netns "$1"
  ip -n "$1" address add "$(host_address "$1")/24" dev eth0
  ip -n "$1" link set eth0 up
  ip -n "$1" link set lo up
}

host_boot() {
  local host
  for host; do host_power_on "$host"; done
  for host; do until_true 600 host_has_booted "$host"; done
}
host_power_on() {
  [ ! -d "$hosts_cgroup/$1" ] || find "$hosts_cgroup/$1" -depth -type d -delete
  mkdir "$hosts_cgroup/$1"
  (
    echo 0 >"$hosts_cgroup/$1/cgroup.procs"
    # A real host lets its units lock memory and use Landlock.
    exec setsid systemd-nspawn --quiet --boot --register=no --keep-unit --console=passive --link-journal=no --resolv-conf=off --timezone=off \
      --machine="$1" --directory="$hosts/$1/root" --network-namespace-path="/run/netns/$1" --bind-ro="$hosts/names:/etc/hosts" \
      --capability=CAP_IPC_LOCK --system-call-filter='@memlock landlock_create_ruleset landlock_add_rule landlock_restrict_self'
  ) </dev/null >>"$hosts/$1/console" 2>&1 &
  disown
}
host_has_booted() { [[ $(on "$1" 'systemctl is-system-running --wait') =~ ^(running|degraded)$ ]]; }

host_off() {
  local host
  for host; do on "$host" 'systemctl --no-block poweroff' || true; done
  for host; do until_true 120 host_is_off "$host"; done
}
host_reboot() { host_off "$@" && host_boot "$@"; }

# The host says no goodbye, and its files are gone.
host_destroy() {
  ip link delete dev "$1"
  host_is_off "$1" || echo 1 >"$hosts_cgroup/$1/cgroup.kill"
  until_true 60 host_is_off "$1"
  ip netns delete "$1"
  umount --lazy "$hosts/$1/root"
  rm -rf "${hosts:?}/$1"
}

# Packets vanish, and neither end sees its link go down.
host_cut() { ip link set dev "$1" nomaster; }
host_block() { ip netns exec "$1" nft "table inet firewall { chain input { type filter hook input priority 0; ip saddr $(host_address "$4") $2 dport $3 drop; }; }"; }
host_deafen() {
  ip netns exec "$1" nft "table inet firewall { chain input { type filter hook input priority 0; iifname eth0 ${2:+ip saddr $(host_address "$2")} drop; }; }"
}
host_freeze() { echo 1 >"$hosts_cgroup/$1/cgroup.freeze"; }
# Every host drops them as they arrive, because a sender's kernel would notice its own filter.
host_forget() {
  local ports host
  ports=$(ip netns exec "$1" ss -Htn state established |
    awk '{ sub(/.*:/, "", $3); sub(/.*:/, "", $4); print $3 " . " $4; print $4 " . " $3 }' | sort -u | paste -sd,)
  for host in /run/netns/*; do
    ip netns exec "${host##*/}" nft "table inet forgetful { chain input { type filter hook input priority 0; iifname eth0 tcp sport . tcp dport { $ports } drop; }; }"
  done
}
host_mend() {
  echo 0 >"$hosts_cgroup/$1/cgroup.freeze"
  ip link set dev "$1" master "$(cat "$hosts/$1/bridge")"
  ip netns exec "$1" nft 'add table inet firewall; delete table inet firewall'
}

# This kernel may lack netem, so a program delays the host's packets by 20 ms each way. The host drops every hundredth that arrives.
host_far() {
  local host
  for host; do
    [ -e "$hosts/$host.wire" ] || lay_wire "$host"
    echo "$host-site" >"$hosts/$host/bridge"
    ip link set dev "$host" master "$host-site"
    ip netns exec "$host" nft 'table inet loss { chain input { type filter hook input priority 0; iifname eth0 numgen inc mod 100 == 99 drop; }; }'
  done
}
lay_wire() {
  ip link add "$1-site" up type bridge
  ip tuntap add "$1-near" mode tap
  ip tuntap add "$1-far" mode tap
  ip link set "$1-near" up master "$1-site"
  ip link set "$1-far" up master lan
  vde_switch --daemon --hub --tap "$1-near" --sock "$hosts/$1.wire"
  wirefilter --daemon -v "$hosts/$1.wire:tap://$1-far" -d 20
}
host_near() {
  local host
  for host; do
    echo lan >"$hosts/$host/bridge"
    ip link set dev "$host" master lan
    ip netns exec "$host" nft delete table inet loss
  done
}

host_user() {
  on "$1" "useradd --create-home --shell /bin/bash $2 && echo '$2 ALL=(ALL:ALL) NOPASSWD: ALL' >/etc/sudoers.d/$2"
}

# cleanup, which calls this, has the script's exit code in 'status'.
undo() {
  local dir
  for dir in "$hosts"/*/root; do
    dir=${dir%/root}
    [ -z "${JOURNALS:-}" ] || on "${dir##*/}" journalctl >"$JOURNALS/${dir##*/}.log" || true
    # shellcheck disable=SC2154
    [ "$status" -eq 0 ] || on "${dir##*/}" "journalctl --quiet --lines 2000 --unit 'countersign*' --unit patroni" |
      grep -E 'WARN|ERROR|exited|this coordinator|promot' | tail -n 12 | cut -c1-250 || true
    [ ! -d "$dir" ] || host_destroy "${dir##*/}"
  done
}
