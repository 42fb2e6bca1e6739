# shellcheck shell=bash disable=SC2154
# A disarmed device has no share, no key that opens shares and no passphrase in its heap or core. An erased one has none on disk either,
# nor its other secrets. The controls come first: the scanner finds what is planted, and the shares in the core of an armed device.
scan() { must test_program deploy.guards.SecretScan "$@"; }
heap() { must jcmd "$1" GC.heap_dump -all "$PWD/$2"; }
everything=SHARE,SHARE_KEY,PASSPHRASE,AGREEMENT_KEY,BEAT_KEY,SATELLITE_KEY

# Only emerald erases, because the record says so. Its guard cannot be taken out of its node.conf.
must cs device guard emerald --erase-after 20s --yes
must cs device guard cobalt --disarm-after 15s --yes
eventually more emerald 'needs to hear from now on.*eraseAfterMillis=20000' 0
kill_nodes emerald
# A running device keeps replacing its mark, which would fail the copy.
kill -STOP "$(pid_of cobalt)"
for device in emerald cobalt; do cp -a "$nodes/$device" $device-before; done
kill -CONT "$(pid_of cobalt)"
cp -a "$nodes/emerald" unguarded
sed -i '/^  guard {/,/^  }/d' unguarded/node.conf
says 64 '' timeout "$limit" "$countersign" node run --conf "$PWD/unguarded/node.conf"
grep -q 'record gives this device a guard' said unguarded/run/node.log || fail "$(cat said)"

echo "device.guard.alarms.webhook = \"$(listen_for_posts "$PWD/posted")/alarms\"" >>"$nodes/emerald/node.conf"
start_nodes emerald
await_up emerald
signs

scan cobalt-before plant planted
cobalt=$(pid_of cobalt)
core "$cobalt" armed.core
scan cobalt-before some SHARE,BEAT_KEY,SATELLITE_KEY armed.core
eventually is_armed cobalt
heap "$cobalt" armed.hprof
scan cobalt-before none $everything armed.hprof
rm planted armed.*

# gdb takes emerald's core when the process asks the kernel to exit, which is after all that it erases.
core "$(pid_of emerald)" erased.core -ex 'handle all nostop noprint pass' -ex 'catch syscall exit_group' -ex 'shell touch gdb-waits' -ex continue &
waiting=$!
eventually test -e gdb-waits
for device in cobalt emerald; do eventually is_armed $device; done
stop_nodes pulse-1 pulse-2
eventually is_disarmed cobalt
core "$cobalt" disarmed.core
heap "$cobalt" disarmed.hprof
eventually test -e "$nodes/emerald/guard/ERASED"
start_nodes pulse-1 pulse-2
scan cobalt-before none SHARE,SHARE_KEY,PASSPHRASE disarmed.core
scan cobalt-before none $everything disarmed.hprof
wait $waiting
has "$nodes/emerald/run/node.log" 'exit code 78'
scan emerald-before none $everything erased.core "$COUNTERSIGN_HOME"
rm disarmed.* erased.*

says 0 '"kind":"node-guard-erased"' entries emerald
for action in alarm erase; do
  grep '"device":"emerald","event":"missing-beats","severity":"critical"' posted | has_line "\"action\":\"$action\"" || fail "the webhook heard: $(cat posted)"
done
stop_listening "$PWD/posted"
must json '[.devices[].alarms[]?] | any(.event == "missing-beats" and .severity == "critical")' cs status
says 78 '' timeout "$limit" "$countersign" node run --conf "$nodes/emerald/node.conf"
# A lost mark is no fresh one.
rm cobalt-before/guard/mark.jws
says 65 '' timeout "$limit" "$countersign" node run --conf "$PWD/cobalt-before/node.conf"

# The three that are left sign, and none of them can be revoked.
await_up amber basalt cobalt
signs
must cs member revoke emerald
says 3 'it leaves 2 devices' cs member revoke cobalt
