#!/bin/sh
# /bin/site-node in the container image. It runs a site from the volume /node, one node in each container: see docs/setup/containers.md.
# $ROLE chooses the node: device, pulse or coordinator.
#
#   site-node join ARGUMENT...  runs 'countersign ring join', and lets the nodes start once it has installed them
#   site-node run               waits for that, and runs the node
#   site-node run --hold        the same, but after an exit code that a restart does not fix, the container stays up without a node
#   site-node ready             succeeds if the node listens, whether or not other machines answer
#   site-node alive             the same, and also while the site has not joined
set -eu

# The nodes' files appear before 'ring join' has completed them and freed their ports.
joined=$COUNTERSIGN_HOME/joined

refuse() {
  echo "site-node: $1" >&2
  exit 64
}

read_role() {
  case ${ROLE:-} in
    device) suffix='' protocol=tcp ports=1 ;;
    pulse) suffix=-pulse protocol=udp ports=1 ;;
    coordinator) suffix=-coordinator protocol=tcp ports=2 ;;
    *) refuse "ROLE must be device, pulse or coordinator, not '${ROLE:-}'" ;;
  esac
}

# Every site has a heartbeat source, whose directory gives the names of the ring and the site. Sets $site to that of the device.
find_site() {
  set -- "$COUNTERSIGN_HOME"/rings/*/nodes/*-pulse/node.conf
  [ $# -eq 1 ] || refuse "$COUNTERSIGN_HOME has several sites: give each its own volume"
  site=${1%-pulse/node.conf}
  [ -f "$1" ]
}

join() {
  countersign ring join "$@"
  if find_site; then
    touch "$joined"
    sync "$COUNTERSIGN_HOME"
    echo "site-node: ${site##*/} has joined. Its containers start these nodes" >&2
  fi
}

run() {
  read_role
  trap 'exit 143' TERM INT
  [ -f "$joined" ] || echo "site-node: waiting until 'site-node join' has installed the $ROLE" >&2
  until [ -f "$joined" ]; do sleep 1; done
  find_site || refuse "$COUNTERSIGN_HOME has lost its site: restore the volume, or replace the site"
  [ -d "$site$suffix" ] || refuse "there is no $site$suffix: if this site has no $ROLE, remove this container"
  # shellcheck disable=SC3045 # BusyBox has it. No core file may have shares.
  ulimit -c 0
  # The nodes share the volume, so the launcher closes it to each, except for what is its own. The image has no locale for Perl.
  export COUNTERSIGN_KEEP_APART="${COUNTERSIGN_KEEP_APART-$COUNTERSIGN_HOME}" PERL_BADLANG=0
  exec countersign node run --conf "$site$suffix/node.conf"
}

# Compose cannot restart by exit code. These are the codes of RestartPreventExitStatus in countersign@.service.
hold() {
  code=0
  run &
  trap 'kill $!; wait; exit 143' TERM INT
  wait $! || code=$?
  case $code in
    64 | 65 | 77 | 78 | 79) ;;
    *) exit "$code" ;;
  esac
  echo "site-node: exit code $code calls for an operator. Fix the cause above, then restart this container" >&2
  sleep inf &
  wait $!
}

unhealthy() {
  echo "$1"
  exit 1
}

# Other containers share the network, so only sockets that a process of this one has open count. 0A is TCP's state LISTEN.
ready() {
  read_role
  [ -f "$joined" ] || unhealthy "the site has not joined a ring"
  # shellcheck disable=SC2012 # The names are numbers.
  listening=$(ls -l /proc/[0-9]*/fd/ 2>/dev/null | awk -v protocol=$protocol '
    $NF ~ /^socket:/ { own[$NF] = 1 }
    own["socket:[" $10 "]"] && (protocol == "udp" || $4 == "0A") { count++ }
    END { print count + 0 }' - /proc/net/$protocol*)
  [ "$listening" -ge $ports ] || unhealthy "the $ROLE does not listen: see the container's log"
}

case $* in
  join | 'join '*) shift && join "$@" ;;
  run) run ;;
  'run --hold') hold ;;
  ready) ready ;;
  alive) [ ! -f "$joined" ] || ready ;;
  *) refuse "usage: site-node join ARGUMENT... | run [--hold] | ready | alive" ;;
esac
