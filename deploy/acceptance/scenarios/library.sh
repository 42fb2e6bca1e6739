# shellcheck shell=bash disable=SC2034 # The variables are for the steps.
# The library of the scenarios and of the checks beside them. It adds to lib.sh, which has fail, expect, until_true and the clean-up.
#
# Starting Java costs more than most commands do, so the scenarios take three shortcuts:
# - Most commands run in one long-lived JVM, CommandServer. COLD=1 starts a process for each instead.
# - The ring runs with --one-process where no step needs a node's own process. If a step does, for example to send it a signal, call
#   own_process before the node starts, or separate to restart it alone. After the last such step, no_own_process makes its later starts
#   cheaper.
# - The cards of the busiest approvers are encrypted again at Argon2id's lowest cost.
#
# LIMIT=SECONDS changes how long a step waits for the ring.
# shellcheck source=deploy/acceptance/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
scenarios=$root/deploy/acceptance/scenarios
web=$root/deploy/acceptance/web
softhsm=/usr/lib/softhsm/libsofthsm2.so
# Every wait has this limit, in seconds. It only ends a step that hangs.
limit=${LIMIT:-240}
# shellcheck source=deploy/acceptance/library/jit.sh
. "$root/deploy/acceptance/library/jit.sh"
# A checkout's launcher reads the first, and a package's the second.
export COUNTERSIGN_CLIENT_OPTS=${late_jit[*]} COUNTERSIGN_JAVA_OPTS=${late_jit[*]} NODE_JIT=${node_jit[*]}
# A node that reserves less address space has a smaller core.
small_core=-XX:CompressedClassSpaceSize=96m
umask 077
export LC_ALL=C.UTF-8 no_proxy='*'
unset COUNTERSIGN_RING COUNTERSIGN_CARD COUNTERSIGN_PIN_FILE COUNTERSIGN_CONNECTION

# --- State of a scenario

public_key=$work/main.pem

# work_in DIRECTORY: replaces the temporary directory.
work_in() {
  rmdir "$work"
  work=$1 COUNTERSIGN_HOME=$1/home nodes=$1/home/rings/local/nodes public_key=$1/main.pem
}
# remember NAME=VALUE...: exports the variables, in later steps too.
remember() {
  export "${@?}"
  printf 'export %q\n' "$@" >>"$work/environment"
}
# use_ring HOME NAME
use_ring() { remember "COUNTERSIGN_HOME=$1" "COUNTERSIGN_RING=$2" "nodes=$1/rings/$2/nodes" "public_key=$work/$2-main.pem"; }
# next NAME: counts from 1.
next() { echo >>"$work/$1.count" && wc -l <"$work/$1.count"; }
# A loopback address below the ports that local rings and outgoing connections get.
free_address() {
  local port
  while port=$((12000 + $(next port))) && (: <"/dev/tcp/127.0.0.1/$port") 2>/dev/null; do :; done
  echo "127.0.0.1:$port"
}
# release VERSION: prints the launcher of that release.
release() { echo "${RELEASES:?name the directory of the built releases, as .ci/run does}/$1/deploy/bin/countersign"; }
# newest FILE...
newest() { stat -c '%.Y %n' "$@" | sort -n | tail -n 1 | cut -d' ' -f2-; }
# The tarball of this build.
tarball() { compgen -G "$root/deploy/target/countersign-*.tar.gz" || fail "there is no tarball: run 'mvn -Pdist -DskipTests package'"; }

# --- Commands

# product_path [CHECKOUT]: the class path that its launcher uses.
product_path() {
  local target=${1:-$root}/deploy/target
  local main=("$target"/deploy-*[0-9T].jar)
  printf '%s\n' "${main[-1]}" "$target"/lib/*.jar | paste -sd:
}
stop_command_server() {
  [ ! -f "$work/commands/pid" ] || kill -9 "$(cat "$work/commands/pid")" 2>/dev/null || true
  rm -rf "$work/commands"
}
# use_build LAUNCHER: cs runs that build from now on.
use_build() {
  stop_command_server
  remember "LAUNCHER=$1"
}
# Exports CS, a program that runs a command as cs does.
start_command_server() {
  export LAUNCHER=${LAUNCHER:-$countersign} CS=$scenarios/command.sh COMMAND_SERVER=$work/commands COMMAND_DIRECTORY=$work/step
  local checkout=${LAUNCHER%/deploy/bin/countersign}
  mkdir "$COMMAND_SERVER" 2>/dev/null || return 0
  [ -d "$root/deploy/target/test-classes" ] || fail "the tests are not compiled: run 'mvn -DskipTests package' first"
  mkfifo "$COMMAND_SERVER/calls"
  install -D -t "$COMMAND_SERVER/classes/io/countersign/deploy/cli" "$root"/deploy/target/test-classes/io/countersign/deploy/cli/CommandServer{,\$Redirect}.class
  (
    cd "$COMMAND_DIRECTORY" || exit
    java -Xmx1g -XX:+UseSerialGC "${node_jit[@]}" \
      --enable-native-access=ALL-UNNAMED --add-opens java.base/java.util=ALL-UNNAMED -Djava.util.concurrent.ForkJoinPool.common.parallelism=2 \
      "-XX:SharedArchiveFile=$checkout/deploy/target/countersign.jsa" "-Dcountersign.archive=$checkout/deploy/target/countersign.jsa" \
      -Dcountersign.log=WARN -Dcountersign.log.form=text -cp "$(product_path "$checkout"):$COMMAND_SERVER/classes" \
      -XX:ArchiveRelocationMode=0 io.countersign.deploy.cli.CommandServer "$COMMAND_SERVER/calls" >"$COMMAND_SERVER/log" 2>&1 3>&- &
    echo $! >"$COMMAND_SERVER/pid"
  )
}
# cs ARGUMENT...: runs a countersign command; see command.sh. "$countersign" always starts a process.
cs() {
  start_command_server
  "$CS" "$@"
}
# test_program CLASS ARGUMENT...: runs a main class of the tests, named without io.countersign.
test_program() {
  java "${late_jit[@]}" -Xmx256m -XX:+UseSerialGC "-XX:SharedArchiveFile=$root/deploy/target/countersign.jsa" \
    -cp "$(product_path):$(test_classpath)" "io.countersign.$1" "${@:2}"
}
# node_packages DIRECTORY: installs those of its lock file.
node_packages() { [ -d "$1/node_modules" ] || npm ci --prefix "$1" --ignore-scripts --no-audit --no-fund; }
# apt_repository KEY_FILE: makes repo/Release. APT_CONFIG is read first, so apt sees none of this machine's settings or sources.
apt_repository() {
  mkdir -p repo apt/etc/apt/{apt.conf.d,preferences.d,sources.list.d} apt/var/lib/apt/lists/partial apt/var/cache/apt/archives/partial
  printf 'Package: example\nVersion: 1.0\nArchitecture: all\nFilename: ./example_1.0_all.deb\nSize: 1\nDescription: an example\n' >repo/Packages
  apt-ftparchive release repo >Release
  mv Release repo/
  echo "deb [signed-by=$PWD/$1] file:$PWD/repo ./" >apt/etc/apt/sources.list
  printf 'Dir "%s";\nDir::State::status "/dev/null";\nAPT::Sandbox::User "%s";\n' "$PWD/apt" "$(id -un)" >apt/apt.conf
  export APT_CONFIG=$PWD/apt/apt.conf
}
# browse SPEC: runs web/SPEC.spec.js, in which people use Chromium.
browse() {
  node_packages "$web"
  start_command_server
  COUNTERSIGN=$CS node "$web/$1.spec.js" || fail "$1.spec.js"
}

# --- Assertions. They leave the command's output in the file 'said'. A pattern is a basic regular expression.

excerpt() { tail -n 25 "$1" | cut -c1-400; }
# tells STATUS PATTERN COMMAND...: true if the command exits so, and its output has the pattern. STATUS is a glob, such as [45].
tells() {
  got=0
  "${@:3}" >said 2>&1 || got=$?
  # shellcheck disable=SC2053
  [[ $got == $1 ]] && { [ -z "$2" ] || grep -aq -- "$2" said; }
}
# says STATUS PATTERN COMMAND...
says() { tells "$@" || fail "exit $got, want $1 and '$2': ${*:3}: $(excerpt said)"; }
# must COMMAND...: it succeeds.
must() { says 0 '' "$@"; }
# soon STATUS PATTERN COMMAND...: as says, for a state that the ring reaches by itself.
soon() {
  local end=$((SECONDS + limit)) began
  until began=${EPOCHREALTIME//[.,]/} && tells "$@"; do
    [ "$SECONDS" -lt "$end" ] || fail "still exit $got, want $1 and '$2': ${*:3}: $(excerpt said)"
    # A costly look takes the processor from the nodes that it waits for.
    if ((${EPOCHREALTIME//[.,]/} - began > 300000)); then sleep 1.5; else sleep 0.5; fi
  done
}
# eventually COMMAND...
eventually() { soon 0 '' "$@"; }
# has FILE PATTERN...
has() {
  local pattern
  for pattern in "${@:2}"; do grep -aq -- "$pattern" "$1" || fail "$1 lacks '$pattern': $(excerpt "$1")"; done
}
# lacks FILE PATTERN
lacks() { ! grep -aq -- "$2" "$1" || fail "$1 has '$2': $(grep -a -- "$2" "$1" | head -n 5)"; }
# absent FILE...
absent() {
  local file
  for file; do [ ! -e "$file" ] || fail "$file exists"; done
}
# none WHAT COMMAND...: the command prints nothing.
none() {
  local printed
  printed=$("${@:2}") || true
  [ -z "$printed" ] || fail "$1: $printed"
}
# json FILTER COMMAND...: true if the filter holds for what the command prints with --format json.
json() { "${@:2}" --format json 2>/dev/null | jq -e "$1"; }
# verifies FILE [PUBLIC_KEY]: openssl accepts FILE.sig, by default under the public key that main had at first.
verifies() { openssl dgst -sha256 -verify "${2:-$public_key}" -signature "$1.sig" "$1" >/dev/null || fail "openssl rejects $1.sig"; }
# verifies_ed25519 FILE PUBLIC_KEY
verifies_ed25519() { must openssl pkeyutl -verify -pubin -inkey "$2" -rawin -in "$1" -sigfile "$1.sig"; }
# Keeps the public key of main.
keep_public_key() { cs key public main >"$public_key" 2>/dev/null; }
# document: writes a file with new content, and prints its name.
document() {
  local name
  name=document-$(next document)
  echo "the $name" >"$name"
  echo "$name"
}
# signs [OPTION...]: the ring's machines approve a new document, and openssl accepts the signature of main. Its name is in $file.
signs() {
  file=$(document)
  must cs sign "$file" --wait "$limit" "$@"
  verifies "$file"
}
# signs_with KEY [OPTION...]
signs_with() {
  cs key public "$1" >"$1.pem" 2>/dev/null
  public_key=$1.pem signs --key "$@"
}

# --- Requests in the background

# start_load [OPTION...]: one document after another is signed and verified, in both modes, until stop_load.
start_load() {
  rm -rf "$work/load"
  mkdir -p "$work/load/step"
  load "$@" >"$work/load/log" 2>&1 &
}
load() {
  local n modes=(parallel serial)
  cd "$work/load/step" || return
  for n in $(seq 500); do
    [ ! -e ../enough ] || break
    echo "load $n, $(next load)" >"$n"
    # It has a command server of its own.
    if ! work=$work/load LAUNCHER=${LOADER:-$countersign} cs sign "$n" --mode "${modes[n % 2]}" --wait 600 "$@" ||
      ! openssl dgst -sha256 -verify "$public_key" -signature "$n.sig" "$n"; then
      touch ../lost
      break
    fi
    touch "$n.ok"
    # Leaves the processors to the change under test, unless the step waits for this.
    for _ in $(seq 40); do [[ -e ../awaited || -e ../enough ]] || sleep 0.25; done
  done
  work=$work/load stop_command_server
  touch ../ended
}
load_count() { find "$work/load" -name '*.ok' | wc -l; }
load_passed() { [ -e "$work/load/ended" ] || [ "$(load_count)" -gt "$1" ]; }
none_lost() { [ ! -e "$work/load/lost" ] || fail "a request was refused or lost: $(tail "$work/load/log")"; }
# One more document is signed.
load_goes_on() {
  touch "$work/load/awaited"
  eventually load_passed "$(load_count)"
  rm "$work/load/awaited"
  none_lost
}
stop_load() {
  touch "$work/load/enough"
  eventually test -e "$work/load/ended"
  none_lost
  say "$(load_count) documents were signed meanwhile; none was refused or lost"
}

# --- Nodes

# is NAME STATE: status shows a device or approver so.
is() { json ".. | objects | select(.name == \"$1\" and .state == \"$2\")" cs status; }
# finds CAUSE SUBJECT: status and doctor have this finding, and no other of that cause. What status printed is in 'said'.
finds() {
  local filter="[.findings[] | select(.cause == \"$1\") | .subject] == [\"$2\"]"
  eventually json "$filter" cs status
  must jq -en "input | $filter" <(cs doctor --format json || true)
  must cs status
}
# cure CAUSE [OPTION...]: runs the commands of that finding's cure as printed, except conditional ones. The ring is then good.
cure() {
  local words
  cs status --format json | jq -r ".findings[] | select(.cause == \"$1\").cure[] | select(.condition == \"\").command | join(\" \")" >cure
  has cure .
  while read -ra words <&3; do must cs "${words[@]}" "${@:2}"; done 3<cure
  eventually json "all(.findings[]; .cause != \"$1\" and .state == \"advice\")" cs status
}
# metrics OPTION...: prints the coordinator's. The options of curl say who asks, and whom to trust.
metrics() {
  local port
  port=$(sed -n 's/^ *api { host = "127.0.0.1", port = \([0-9]*\) }.*/\1/p' "$nodes/coordinator/node.conf")
  curl -sS "$@" "https://127.0.0.1:$port/v1/metrics"
}
# await_up NAME...: a coordinator shows a node as up for 2 seconds after its death, so that time passes first.
await_up() {
  local name
  eventually none_just_killed
  for name; do eventually is "$name" up; done
}
none_just_killed() { [ ! -e "$work/killed" ] || [ "$(LD_PRELOAD='' date +%s%3N)" -gt $(($(cat "$work/killed") + 3000)) ]; }
note_kill() { LD_PRELOAD='' date +%s%3N >"$work/killed"; }
# stop_nodes, start_nodes NODE...: in a local ring, for a step that only needs a node to be away. It stays down until it is started.
stop_nodes() {
  local node
  for node; do must cs node kill "$node"; done
  note_kill
}
start_nodes() {
  local node
  for node; do must cs node start "$node"; done
}
stop_and_start_nodes() {
  stop_nodes "$@"
  start_nodes "$@"
}
# kill_nodes, restart_nodes NODE...: the same for a step that claims a crash. Each node's own process gets SIGKILL.
kill_nodes() {
  local node
  for node; do
    ! shares_process "$node" || fail "$node shares a process, so it cannot crash: use own_process or separate before, or stop_nodes"
  done
  stop_nodes "$@"
}
restart_nodes() {
  kill_nodes "$@"
  start_nodes "$@"
}
shares_process() { [ -e "$nodes/$1/run/shared-pid" ]; }
# own_process NODE...: under 'up --one-process', these still get a process, for steps that send it signals or read its memory.
own_process() {
  local node
  for node; do mkdir -p "$nodes/$node/run" && touch "$nodes/$node/run/own-process"; done
}
# no_own_process NODE...: they next start in the shared process, which costs a fraction of a new one.
no_own_process() {
  local node
  for node; do rm -f "$nodes/$node/run/own-process"; done
}
# separate NODE...: those that run in the shared process restart with one of their own.
separate() {
  local node
  own_process "$@"
  for node; do ! shares_process "$node" || stop_and_start_nodes "$node"; done
}
# lose NODE: its process is killed, and its disk is gone.
lose() {
  kill_nodes "$1"
  has said 'held down'
  mv "$nodes/$1" lost && rm -r lost
}
# role_of COORDINATOR: what it has last logged about its role, since its last start.
role_of() { grep -aE 'Starting up|this coordinator (stands by|is now the active one)' "$nodes/$1/run/node.log" | tail -n 1; }
# can_fail_over COORDINATOR...: one of the three is active, and the other two could take over.
can_fail_over() {
  local name
  for name; do role_of "$name"; done | tee roles
  [[ $(grep -c 'the active one' roles) == 1 && $(grep -c 'answers for the ring, at [0-9.:]*$' roles) == 2 ]]
}
pid_of() { cut -d' ' -f1 "$nodes/$1/run/pid"; }
# entries NODE: its audit log.
entries() { cat "$nodes/$1"/log/log-*.jsonl; }
# fingerprint [NODE]: the hash of record 0.
fingerprint() { sed -n 's/^record .*sha256 = "\([0-9a-f]*\)".*/\1/p' "$nodes/${1:-amber}/node.conf"; }
share_hashes() { find "$nodes/.." -name '*.share' -exec sha256sum {} + | cut -d' ' -f1 | sort; }
processes_of_ring() { pgrep -f -- "$COUNTERSIGN_HOME/" || true; }
stop_ring() {
  must cs down
  none "processes are left" processes_of_ring
}

# run_node NAME COMMAND...: runs a node in the background, and again if it asks for that or is killed, as the systemd unit does.
run_node() {
  rm -f "$work/pids/$1.stop"
  keep_running "$@" >>"$work/logs/$1.log" 2>&1 3>&- &
  eventually test -s "$work/pids/$1"
}
keep_running() {
  local status options="${quick_jit[*]} $small_core"
  trap - ERR
  for _ in $(seq 200); do
    MALLOC_ARENA_MAX=2 COUNTERSIGN_CLIENT_OPTS=$options COUNTERSIGN_JAVA_OPTS=$options "${@:2}" &
    echo $! >"$work/pids/$1"
    wait $! && status=0 || status=$?
    echo "$1 ended with $status"
    [[ $status =~ ^(74|75|76|137)$ && ! -e $work/pids/$1.stop && ! -e $work/pids/all.stop ]] || break
  done
  rm -f "$work/pids/$1"
}
# run_from_package NODE: runs it by the command of the Debian package's systemd unit.
run_from_package() {
  local unit
  dpkg-deb -x "$root/deploy/target/countersign.deb" "$work/deb"
  # Java ignores an empty archive, and one node's start does not repay making the class data.
  touch "$work/deb/usr/lib/countersign/countersign.jsa"
  read -ra unit < <(sed -n 's/^ExecStart=//p' "$work/deb/lib/systemd/system/countersign@.service" |
    sed -e "s#^/#$work/deb/#" -e "s#/var/lib/countersign/%i#$nodes/$1#")
  run_node "$1" "${unit[@]}"
}
# end_nodes NAME...: kills what run_node started.
end_nodes() {
  local name
  for name; do touch "$work/pids/$name.stop"; done
  for name; do eventually has_ended "$name"; done
  note_kill
}
has_ended() { [ ! -e "$work/pids/$1" ] || { kill -9 "$(cat "$work/pids/$1")" && sleep 0.2 && [ ! -e "$work/pids/$1" ]; }; }

# core PID FILE [GDB_OPTION...]: all of the process's memory, also what the kernel's core leaves out, after gdb's commands.
core() {
  gdb -nx -batch -iex 'set auto-solib-add off' -p "$1" -ex 'set pagination off' -ex 'set dump-excluded-mappings on' "${@:3}" \
    -ex "shell cat /proc/$1/smaps >$2.smaps" -ex "gcore $2" -ex detach >"$2.log" 2>&1 || true
  grep -q '^Saved corefile' "$2.log" || fail "gdb took no core; it needs the right to use ptrace: $(tail -n 3 "$2.log")"
}

# --- Other programs

# Starts a PostgreSQL for this and the later steps. See postgres.sh.
use_postgres() {
  chmod a+x "$work" . # The server's user must be able to be in this directory.
  # shellcheck source=deploy/acceptance/postgres.sh
  . "$root/deploy/acceptance/postgres.sh"
  remember "bins=$bins" "pg=$pg" "pg_port=$pg_port" "db_url=$db_url" "db_password=$db_password"
  declare -f as_postgres pg_start pg_stop pg_sql undo >>"$work/environment"
}
# new_token LABEL PIN: a SoftHSM2 token. Processes that start after use_softhsm see it.
new_token() { must softhsm2-util --init-token --free --label "$1" --so-pin 12345678 --pin "$2"; }
use_softhsm() {
  stop_command_server
  mkdir -p "$work/tokens"
  echo "directories.tokendir = $work/tokens" >"$work/softhsm.conf"
  remember "SOFTHSM2_CONF=$work/softhsm.conf" "COUNTERSIGN_PKCS11_MODULE=$softhsm"
}
# set_clock SECONDS_SINCE_1970: programs that start from now on have a clock that runs from that time.
set_clock() {
  local library
  library=$(compgen -G '/usr/lib/*/faketime/libfaketimeMT.so.1') || fail "libfaketime is missing: apt-get install libfaketime"
  stop_command_server
  remember "FAKETIME=$(printf '%+d' $(($1 - $(LD_PRELOAD='' date +%s))))" "LD_PRELOAD=$library" \
    FAKETIME_DONT_FAKE_MONOTONIC=1 FAKETIME_FORCE_MONOTONIC_FIX=0 NO_FAKE_STAT=1
}
real_clock() {
  stop_command_server
  remember LD_PRELOAD=
}
# listen_for_posts FILE: starts a web server that appends each body to the file, and prints its URL.
listen_for_posts() {
  test_program deploy.guards.HookListener "$1" "$1.port" >/dev/null 2>&1 3>&- &
  eventually test -s "$1.port"
  echo "http://127.0.0.1:$(cat "$1.port")"
}
stop_listening() { pgrep -f -- "HookListener $1" | xargs kill; }

# --- People. Each has a home, a card, a PIN and an enrolment in $work/people, and the ring's connection file.

# card_of NAME: the file, unless NAME.uri names a token.
card_of() { cat "$work/people/$1.uri" 2>/dev/null || echo "$work/people/$1.card"; }
# at NAME ARGUMENT...: runs a command as that person.
at() {
  local people=$work/people
  COUNTERSIGN_HOME=$people/$1 COUNTERSIGN_CARD=$(card_of "$1") COUNTERSIGN_PIN_FILE=$people/$1.pin \
  COUNTERSIGN_CONNECTION=$people/ring.connection cs "${@:2}"
}
# new_card NAME [OPTION...]
new_card() {
  mkdir -p "$work/people"
  [ -e "$work/people/$1.pin" ] || echo "the PIN of $1" >"$work/people/$1.pin"
  must at "$1" card new "$1" --output "$work/people/$1.enrol" --force "${@:2}"
}
new_cards() {
  local name
  for name; do new_card "$name"; done
}
# cheapen NAME...: opening these file cards costs almost no time from now on.
cheapen() { must test_program agent.internal.CheapCards "${@/#/$work/people/}"; }
# words_of NAME: what the person reads to the administrator.
words_of() { cs card show "$work/people/$1.enrol" --format json | jq -r '.words | if type == "array" then join(" ") else . end'; }
# with_cards NAME...: sets the array $cards to the options that present these cards.
with_cards() {
  local name
  cards=()
  for name; do cards+=(--card "$(card_of "$name")" --pin-file "$work/people/$name.pin"); done
}
share_connection() { must cs member connection --output "$work/people/ring.connection" --force; }
# ask ARGUMENT...: the requester's command must wait for people. Prints the request's id.
ask() {
  says '[45]' '' cs "$@" --wait 0 # 5 if a device has just missed a probe.
  grep -oE '\b[0-9a-f]{64}\b' said | tail -n 1
}
# approve ID NAME...
approve() {
  local name
  for name in "${@:2}"; do must at "$name" approve "$1" --yes; done
}
# Each person in $approvers approves all that their inbox shows as open.
approve_open() {
  local name id
  for name in ${approvers:?}; do
    must at "$name" inbox
    for id in $(sed -n 's/^\([0-9a-f]\{64\}\)  open .*/\1/p' said | tac); do
      # It may have ended since the list was made.
      tells 0 '' at "$name" approve "$id" --yes || has said 'request:ended\|request has ended\|signing'
    done
  done
}
# approved ARGUMENT...: the command must wait for people. They approve what it asks, also consents and unlocking, until it is done.
approved() {
  says '[45]' '' cs "$@" --wait 0
  finished "$@"
}
# finished ARGUMENT...: the same for a command that has already asked.
finished() {
  local end=$((SECONDS + limit))
  until approve_open && tells 0 '' cs "$@" --wait 3; do
    [[ $got == [45] && $SECONDS -lt $end ]] || fail "exit $got: $*: $(excerpt said)"
  done
  cp said finished
  approve_open
  mv finished said
}

# --- CI jobs

# Starts a mock of a CI system's token issuer, whose URL is then in $issuer.
start_issuer() {
  # The scenario's end stops each process that names its directory.
  ln -s "$web/mock-issuer.js" "$work"
  node "$work/mock-issuer.js" 4b825dc642cb6eb9a060e54bf8d69288fbee4904 v1.0 >issuer.url 2>"$work/logs/issuer.log" 3>&- &
  eventually test -s issuer.url
  remember "issuer=$(cat issuer.url)"
}
# ci_job ARGUMENT...: runs a command as a job of the requester pipeline, with an empty home and a new token. $RUN names its run.
ci_job() (
  unset COUNTERSIGN_RING
  curl -sSf -H 'Authorization: Bearer mock' "${issuer:?}/token?pipeline=${RUN:-1}&audience=countersign:$(fingerprint amber)" | jq -r .value >"$work/job.token"
  COUNTERSIGN_HOME=$work/runner-$(next runner) cs "$@" --connection "$work/people/ring.connection" --oidc-token-file "$work/job.token"
)

# --- Imported keys

# primes_of KEY_FILE: prints the two primes in hexadecimal, one in a line.
primes_of() {
  openssl rsa -in "$1" -noout -text | awk '/^[a-z]/ { if (inside) print ""; inside = /^prime[12]:/; next } inside { gsub(/[ :]/, ""); printf "%s", $0 }'
}
# signs_as_openssl KEY KEY_FILE FAMILY: the ring's signature is that of the whole key, and the ring says that the key was imported.
signs_as_openssl() {
  signs_with "$1"
  must openssl dgst -sha256 -sign "$2" -out whole.sig "$file"
  must cmp "$file.sig" whole.sig
  must cmp "$1.pem" <(openssl pkey -in "$2" -pubout)
  says 0 'existed whole once' cs key public "$1"
  says 0 " $1 .*imported" cs status --all
  has said "$1/$3"
}

# --- Stored rings of the releases

# thaw VERSION: unpacks what that release stored into $work/VERSION, and sets the clock to three days later.
thaw() {
  mkdir "$work/$1"
  tar -xzf "$root/deploy/src/test/resources/released/$1/samples.tar.gz" -C "$work/$1" --no-same-owner
  set_clock $(($(cat "$work/$1/files/frozen-at") + 3 * 86400))
}
