#!/usr/bin/env bash
# Makes the ring of plain-ring.md with names that have IPv4 and IPv6 addresses, and signs. The coordinator's site fra is behind IPv4 NAT
# without hairpin, ams knows itself as 127.0.1.1, and par and the approver Ben have only IPv6.
# Needs root, and `mvn -Pdist -DskipTests package`.
# shellcheck disable=SC2154,SC2034 # The library sets "hosts", and reads "values".
# shellcheck source=../library/sites.sh
. "$(dirname "$0")/../library/sites.sh"
page_read "$page"

add_ipv6() {
  local host address
  for host; do
    address=$(host_address "$host")
    address=2001:db8::${address##*.}
    ip -n "$host" address add "$address/64" dev eth0 nodad
    echo "$address $host.example.org" >>"$hosts/names"
  done
}
drop_ipv4() {
  local names
  ip -4 -n "$1" address flush dev eth0
  names=$(sed "/ $1\$/s/^./#/" "$hosts/names")
  printf '%s\n' "$names" 1<>"$hosts/names"
}
# A router takes over the host's IPv4 address, and forwards only what comes from outside.
put_behind_nat() {
  local public
  public=$(host_address "$1")
  ip -4 -n "$1" address flush dev eth0
  ip netns add router
  ip link add name router up master lan type veth peer name outside netns router
  ip -n router link add name inside up type veth peer name eth1 netns "$1"
  ip -n router link set outside up
  ip -n router address add "$public/24" dev outside
  ip -n router address add 10.0.0.1/24 dev inside
  ip -n "$1" link set eth1 up
  ip -n "$1" address add 10.0.0.2/24 dev eth1
  ip -n "$1" route add default via 10.0.0.1
  ip netns exec router sh -c 'echo 1 >/proc/sys/net/ipv4/ip_forward'
  ip netns exec router nft 'table ip router {
    chain arriving { type nat hook prerouting priority -100; iifname outside dnat to 10.0.0.2; }
    chain leaving { type nat hook postrouting priority 100; oifname outside masquerade; }
    chain own { type filter hook input priority 0; policy drop; }
  }'
}
name_as_debian_does() {
  on "$1" "{ grep -v ' $1.example.org' /etc/hosts && echo '127.0.1.1 $1.example.org $1'; } >/etc/hosts.own && mount --bind /etc/hosts.own /etc/hosts"
}
# hears HOST MATCH: a heartbeat arrives there that fits this expression of nft.
hears() {
  ip netns exec "$1" nft "table inet beats { chain input { type filter hook input priority 0; $2 udp dport 7101 counter; }; }"
  until_true 60 ip netns exec "$1" sh -c 'nft list table inet beats | grep "packets [1-9]"'
  ip netns exec "$1" nft delete table inet beats
}

install_once fra ams par ada ben cy dee
add_ipv6 fra ams par ada ben
drop_ipv4 par
drop_ipv4 ben
put_behind_nat fra
name_as_debian_does ams

open_table '--bits 2048'
for host in fra ams; do begin 'join --site NAME' "$host"; done
values[TABLE]=$(await 'ceremony table' ada "only IPv6 gives --table \K'.*'")
begin 'join --site NAME' par
for host in fra ams par; do finish 'join --site NAME' "$host"; done
close_table
stage "all sites have joined"

! on ams 'grep -q ^bind /var/lib/countersign/ams/node.conf' || fail "ams has a bind, so it does not stand for a node that has moved there"
first_signature
hears fra 'iifname lo'
hears ams 'meta nfproto ipv6'
hears par 'iifname eth0'
await_up fra ams par
stage "all devices are up, and the ring signs"
