#!/usr/bin/env bash
# Runs both examples of docs/setup/containers.md with podman, as the two sites of a ring that needs both to sign.
# The first site, fra, has the coordinator. It is the Kubernetes one, or with COORDINATOR=compose the other. VERBOSE=1 shows the commands' output.
# Needs root, Docker Compose 2 or later, and `mvn -Pdist -DskipTests package`.
if [ -z "${CONTAINERS_APART:-}" ]; then
  set -euo pipefail
  deploy=$(dirname "$0")/../..
  image=$deploy/target/countersign-image.tar
  if [ ! -f "$image" ] || [ -n "$(find "$deploy"/target/countersign-*.tar.gz "$deploy"/src/dist/*.sh -newer "$image")" ]; then
    "$deploy/src/dist/image.sh"
  fi
  # No traffic leaves these namespaces, and the kernel ends all containers with the script.
  CONTAINERS_APART=yes exec unshare --net --pid --mount-proc --kill-child bash "$0" "$@"
fi
# shellcheck source=../lib.sh
. "$(dirname "$0")/../lib.sh"
examples=$root/deploy/docs/examples/site
PATH=$root/target/compose/bin:$PATH
cd "$work"

compose_site=ams kube_site=fra compose_roles=(device pulse) kube_roles=(device pulse coordinator) profile=()
cp "$examples/kubernetes.yaml" .
if [ "${COORDINATOR:-}" = compose ]; then
  compose_site=fra kube_site=ams compose_roles+=(coordinator) kube_roles=(device pulse) profile=(--profile coordinator)
  sed '/# coordinator$/d' "$examples/kubernetes.yaml" >kubernetes.yaml
fi
host_address=192.0.2.1 service_address=192.0.2.2 pod_address=10.88.0.10
# Java's optimizing compiler would take more time than the nodes.
export COUNTERSIGN_JAVA_OPTS=-XX:TieredStopAtLevel=1
sed -i "s/env: \[/& { name: COUNTERSIGN_JAVA_OPTS, value: '$COUNTERSIGN_JAVA_OPTS' },/" kubernetes.yaml

stage() { say "$1 (at $SECONDS s)"; }
quietly() { "$@" >"$work/last.log" 2>&1 || fail "$*: $(tail -n 20 "$work/last.log")"; }
show() { [ -z "${VERBOSE:-}" ] || tail -v -n 100 "$@" | sed 's/^/   | /'; }

# podman gets its own images, containers and networks. Its default limits of files and processes may be above what this process may set.
own_podman() {
  local folder
  for folder in /run /dev/shm /var/lib/cni; do mkdir -p $folder && mount -t tmpfs none $folder; done
  mkdir -p storage /var/lib/containers
  mount --bind storage /var/lib/containers
  # Where both versions of cgroups are mounted, crun wants to see the first alone.
  ! mountpoint -q /sys/fs/cgroup/unified || umount /sys/fs/cgroup/unified
  cat >containers.conf <<END
[containers]
default_ulimits = ["nofile=4096:4096", "nproc=4096:4096"]
env = ["COUNTERSIGN_JAVA_OPTS=$COUNTERSIGN_JAVA_OPTS"]
[engine]
cgroup_manager = "cgroupfs"
events_logger = "file"
[network]
network_config_dir = "$work/networks"
END
  jq -n '{ulimits: {nofile: 4096, nproc: 4096}} as $limits | {services: {join: $limits, device: $limits, pulse: $limits, coordinator: $limits}}' >limits.json
  mkdir docker && echo "{}" >docker/config.json
  export CONTAINERS_CONF=$work/containers.conf DOCKER_HOST=unix:///run/podman.sock DOCKER_CONFIG=$work/docker
  quietly podman load --input "$root/deploy/target/countersign-image.tar"
  podman system service --time 0 "$DOCKER_HOST" >service.log 2>&1 &
  until_true 30 test -S /run/podman.sock
  undo() {
    local name
    [ -n "${passed:-}" ] || for name in $(podman ps --all --format '{{.Names}}'); do podman logs --names --tail 8 "$name" || true; done
    podman pod rm --all --force --time 0 >/dev/null 2>&1 || true
    podman rm --all --force --time 0 >/dev/null 2>&1 || true
    umount --recursive --lazy /var/lib/containers
  }
}

# podman ignores the Service. Its place is taken by an address that forwards the Service's ports, and no others, to the pod.
own_network() {
  local forward
  ip link set lo up
  ip address add $host_address dev lo
  ip address add $service_address dev lo
  printf '%s\n' '127.0.0.1 localhost' "$host_address $compose_site.example.org ada.example.org" "$service_address $kube_site.example.org" >hosts
  mount --bind hosts /etc/hosts
  forward=$(sed -nE "s/.*protocol: (TCP|UDP), port: ([0-9]+).*/ip daddr $service_address \L\1 dport \2 dnat to $pod_address;/p" kubernetes.yaml)
  nft -f - <<END
table ip service {
  chain arriving { type nat hook prerouting priority -100; $forward }
  chain local { type nat hook output priority -100; $forward }
  chain hairpin { type nat hook postrouting priority 100; ip saddr $pod_address ip daddr $pod_address masquerade; }
}
END
}

compose=(docker-compose --file "$examples/compose.yaml" --file limits.json "${profile[@]}")
play() { quietly podman kube play --network podman --ip $pod_address kubernetes.yaml; }
of_compose() { echo "countersign-$1-1"; }
of_pod() { podman ps --all --format '{{.Names}}' --filter "name=^countersign-pod.*-$1\$"; }
all_containers() {
  local role
  for role in "${compose_roles[@]}"; do of_compose "$role"; done
  for role in "${kube_roles[@]}"; do of_pod "$role"; done
}

# podman runs health checks only from systemd's timers, and knows no readinessProbe.
healthy() { podman healthcheck run "$1"; }
read -ra readiness < <(sed -nE 's/.*readinessProbe.*command: \[(.*)\].*/\1/p' kubernetes.yaml | tr -d ,)
ready() { podman exec "$1" "${readiness[@]}"; }
is_up() { { ready "$1" && healthy "$1"; } || ! sleep 2; }
await_nodes() {
  local container
  for container in $(all_containers); do until_true 300 is_up "$container"; done
}

# attend NAME COMMAND...: starts a command whose output goes to NAME.log, and whose input stays open for NAME.typed.
declare -A attending=()
attend() {
  mkfifo "$1.typed"
  : >"$1.log"
  "${@:2}" <>"$1.typed" >"$1.log" 2>&1 &
  attending[$1]=$!
}
# await NAME PATTERN: waits until it prints this, and prints the match (grep -P).
await() {
  local end=$((SECONDS + 300))
  until grep -aoP -m 1 -- "$2" "$1.log"; do
    if [ $SECONDS -gt $end ] || ! kill -0 "${attending[$1]}" 2>/dev/null; then fail "$1 did not print $2: $(tail -n 20 ./*.log)"; fi
    sleep 0.5
  done
}
in_terminal() { script --quiet --return --command "${*@Q}" /dev/null | sed --unbuffered 's/\r//g'; }
finish() {
  wait "${attending[$1]}" || fail "$1: $(tail -n 20 "$1.log")"
  show "$1.log"
}

prepare_people() {
  local person
  tar -xzf "$root"/deploy/target/countersign-*.tar.gz
  countersign=$(echo "$work"/countersign-*/bin/countersign)
  [ "$("$countersign" --version)" = "$(podman run --rm --network none localhost/countersign --version)" ] || fail "the image has another version"
  (umask 077 && echo 'only for this test' >pin)
  export COUNTERSIGN_PIN_FILE=$work/pin
  for person in ada ben; do quietly "$countersign" card new $person --card $person.card; done
  quietly "$countersign" ring init --ring team --site fra=fra.example.org --site ams=ams.example.org --people ada.enrol,ben.enrol --bits 2048 --unlock file --non-interactive
  # shellcheck source=/dev/null
  . "$root/deploy/acceptance/library/plain-ring.sh"
  sed -i "$(plain_ring_edit rsa)" ring.conf
}

ceremony() {
  local plan party waiting roster
  attend ada "$countersign" ring ceremony table ring.conf --card ada.card --seat operator --listen ada.example.org:7400
  play
  waiting=$(of_pod device)
  quietly healthy "$waiting"
  ! ready "$waiting" >/dev/null || fail "the pod is ready before it has joined"
  plan=$(await ada 'join --site ams --plan \K\w+(?= )')
  attend compose in_terminal "${compose[@]}" run --rm join --site $compose_site --plan "$plan" --table ada.example.org:7400
  attend pod in_terminal podman exec -it "$waiting" site-node join --site $kube_site --plan "$plan" --table ada.example.org:7400
  for party in pod compose ada; do
    await $party 'Compare the words aloud' >/dev/null
    roster=$(sed -n '/^  words /,/^Compare/p' $party.log)
    [ "$roster" = "$(sed -n '/^  words /,/^Compare/p' pod.log)" ] || fail "$party has other words: $roster"
  done
  for party in pod compose ada; do echo yes >$party.typed; done
  for party in pod compose ada; do finish $party; done
  # Through podman 4.3, 'compose run --rm' loses the exit code.
  has_line "$compose_site has joined" compose.log || fail "Compose did not join: $(tail -n 20 compose.log)"
  quietly "${compose[@]}" up --detach
  await_nodes
  [ -z "${VERBOSE:-}" ] || podman ps
  stage "both sites have joined, and their nodes listen"
}

# The process id of a container's node, as seen from here.
java_of() { pgrep --ns "$(podman inspect --format '{{.State.Pid}}' "$1")" --nslist pid --exact java; }
confined() {
  local container status want
  for container in $(all_containers); do
    status=$(cd "/proc/$(java_of "$container")" && cat status limits mounts)
    for want in '^Uid:\s10001\s' '^CapBnd:\s0+$' '^NoNewPrivs:\s1' '^Seccomp:\s2' '^Max core file size +0 +0 ' '^\S+ / \S+ ro,'; do
      has_line -E "$want" <<<"$status" || fail "$container lacks $want: $status"
    done
    has_line -aF -e -Dcountersign.apart=/node/home "/proc/$(java_of "$container")/cmdline" || fail "$container can read the other nodes' secrets"
    [[ $container != *device* ]] || has_line -E '^VmLck:.*[1-9]' <<<"$status" || fail "$container has locked no memory"
  done
  stage "the nodes have no root, capabilities or writable image, and the devices have locked memory"
}

both_up() { { "$countersign" status >status.log 2>&1 && has_line -E '^devices +up: (fra, ams|ams, fra)' status.log; } || ! sleep 3; }
# ask FILE: the ring accepts a request, and Ada approves it. complete FILE: with Ben's approval it is signed.
ask() {
  echo "$1" >"$1"
  attend sign "$countersign" sign "$1" --wait 0
  request=$(await sign '^request \K[0-9a-f]{64}')
  wait "${attending[sign]}" || true
  rm sign.typed
  approve ada
}
approve() { quietly "$countersign" approve "$request" --card "$1.card" --connection "$COUNTERSIGN_HOME"/ceremonies/team-*/team.connection --yes; }
complete() {
  approve ben
  quietly "$countersign" request download "$request" --output "$1.sig" --wait 2m
  quietly openssl dgst -sha256 -verify main.pem -signature "$1.sig" "$1"
}

first_signature() {
  until_true 300 both_up
  has_line -E 'main .* 2-of-2' status.log || fail "the key does not need both sites: $(cat status.log)"
  "$countersign" key public main >main.pem
  ask first
  complete first
  show status.log
  stage "both sites made a signature that openssl accepts"
}

restarts() { podman inspect --format '{{.RestartCount}}' "$1"; }
restarted() { [ "$(restarts "$1")" -gt 0 ]; }
logged() { podman logs "$1" 2>&1 | has_line "$2"; }
exit_codes() {
  local pulse config=/node/home/rings/team/nodes/$compose_site-pulse/node.conf
  pulse=$(of_compose pulse)
  podman exec "$pulse" chmod o+w $config
  kill -KILL "$(java_of "$pulse")" "$(java_of "$(of_pod pulse)")"
  until_true 60 restarted "$(of_pod pulse)"
  until_true 60 is_up "$(of_pod pulse)"
  until_true 60 logged "$pulse" 'exit code 77 calls for an operator'
  ! ready "$pulse" >/dev/null || fail "a container without its node is healthy"
  [ "$(restarts "$pulse")" -eq 1 ] || fail "$(restarts "$pulse") restarts, want one after the crash and none after exit code 77"
  podman logs --tail 2 "$pulse" >pulse.log 2>&1
  show pulse.log
  podman exec "$pulse" chmod o-w $config
  stage "a node that crashed is restarted, and one that calls for an operator is not"
}

new_containers() {
  quietly "${compose[@]}" down
  quietly podman kube down kubernetes.yaml
  [ -z "$(podman ps --all --quiet)" ] || fail "containers are left: $(podman ps --all)"
  quietly "${compose[@]}" up --detach
  # podman 4.3 refuses the claim of a volume that exists. This leaves the Deployment.
  sed -i '1,/storage:/d' kubernetes.yaml
  play
  await_nodes
  until_true 300 both_up
  complete second
  stage "new containers sign a request that the former ones accepted"
}

own_network
own_podman
prepare_people
ceremony
confined
first_signature
ask second
exit_codes
new_containers
passed=yes
