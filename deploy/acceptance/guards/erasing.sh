# Part of guards-5-ring: after disarming, no share, no key that opens shares and no passphrase is in heap dump or core; after erasing, in core and on disk,
# also no agreement key and no secret of heartbeats or satellites, which are never on the heap. The controls first: all encodings are found where they are planted, and
# shares and secrets of heartbeats and satellites in the core of an armed device. What is erased stays dead, and so do copies of it.
scan() { java -Xmx192m -XX:+UseSerialGC -cp "$(test_classpath)" io.countersign.deploy.guards.SecretScan "$@"; }

# core PID FILE COMMANDS...: all that the process has in memory, also what a core of the kernel leaves out, when gdb's commands have run.
core() {
  local pid=$1 file=$2
  shift 2
  gdb -nx -batch -iex 'set auto-solib-add off' -p "$pid" -ex 'set pagination off' -ex 'set dump-excluded-mappings on' "$@" \
    -ex "shell cat /proc/$pid/smaps >$file.smaps" -ex "gcore $file" -ex detach >"$file.log" 2>&1 || true
}
# A core that is not whole would prove nothing.
whole() {
  if grep -qi 'ptrace: \|could not attach' "$1.log"; then
    fail "this machine forbids ptrace, without which no core can be taken (allow it: CAP_SYS_PTRACE, kernel.yama.ptrace_scope=0): $(grep -i ptrace "$1.log" | head -1)"
  fi
  grep -q '^Saved corefile' "$1.log" && [ -s "$1" ] || fail "no core: $(tail -3 "$1.log")"
}
command -v gdb >/dev/null || fail "gdb is missing: install the package gdb"

# Amber alone gets a short second limit, which the ring's record says and no file of amber's own.
expect 0 "$countersign" admin guard amber --erase-after 30000 2>"$work/talk"
until_true 20 more amber 'needs to hear from now on.*eraseAfterMillis=30000' 0
expect 0 "$countersign" node kill amber >/dev/null
for device in amber basalt; do cp -a "$nodes/$device" "$work/$device-before"; done
cp -a "$nodes/amber" "$work/unguarded"
sed -i '/^  guard {/,/^  }/d' "$work/unguarded/node.conf"
expect 64 timeout 60 "$countersign" node run --conf "$work/unguarded/node.conf" >"$work/out" 2>&1
grep -qh "record gives this device a guard" "$work/out" "$work/unguarded/run/node.log" || fail "not said why: $(tail -3 "$work/out")"
say "its guard cannot be taken out of its node.conf: exit 64"

java -Xmx64m -cp "$(test_classpath)" io.countersign.deploy.guards.HookListener "$work/posted" "$work/port" &
hook=$!
until_true 20 test -s "$work/port"
sed -i "s#^\( *\)folder = guard#&\n\1alarms { webhook = \"http://127.0.0.1:$(cat "$work/port")/alarms\" }#" "$nodes/amber/node.conf"
again amber
signs before-the-scan

scan "$work/basalt-before" plant "$work/planted" || fail "the scanner does not find what is planted"
rm "$work/planted"

basalt=$(pid_of basalt)
amber=$(pid_of amber)
core "$basalt" "$work/armed.core"
whole "$work/armed.core"
expect 0 scan "$work/basalt-before" some SHARE,BEAT_KEY,SATELLITE_KEY "$work/armed.core"
rm "$work/armed.core"
jcmd "$basalt" GC.heap_dump -all "$work/armed.hprof" >"$work/jcmd.log" || fail "no heap dump: $(cat "$work/jcmd.log")"
expect 0 scan "$work/basalt-before" none SHARE,SHARE_KEY,PASSPHRASE,AGREEMENT_KEY,BEAT_KEY,SATELLITE_KEY "$work/armed.hprof"
rm "$work/armed.hprof"
say "armed: shares and the secrets of heartbeats and satellites are in the core, where the core of a kernel leaves them out, and not on the heap"

# gdb waits for amber's end and takes its core when the process asks the kernel to exit, which is after all that it erases.
core "$amber" "$work/erased.core" -ex 'handle all nostop noprint pass' -ex 'catch syscall exit_group' \
  -ex "shell touch $work/gdb-waits" -ex continue &
waiting=$!
until_true 60 test -e "$work/gdb-waits"
# Who was stopped for longer than its limit, for gdb to look, has disarmed and arms again.
for device in amber basalt; do until_true 60 armed "$device"; done
before=$(count basalt 'is disarmed')
expect 0 "$countersign" node kill pulse-1 >/dev/null
expect 0 "$countersign" node kill pulse-2 >/dev/null
silent=$(now)
until_true 30 more basalt 'is disarmed' "$before"
core "$basalt" "$work/disarmed.core"
whole "$work/disarmed.core"
jcmd "$basalt" GC.heap_dump -all "$work/disarmed.hprof" >"$work/jcmd.log" || fail "no heap dump: $(cat "$work/jcmd.log")"

until_true 60 test -e "$nodes/amber/guard/ERASED"
took=$(since "$silent")
[ "$took" -le 33000 ] || fail "erased too late: $took ms after its sources fell silent"
for pulse in pulse-1 pulse-2; do expect 0 "$countersign" node start "$pulse" >/dev/null; done
expect 0 scan "$work/basalt-before" none SHARE,SHARE_KEY,PASSPHRASE "$work/disarmed.core"
expect 0 scan "$work/basalt-before" none SHARE,SHARE_KEY,PASSPHRASE,AGREEMENT_KEY,BEAT_KEY,SATELLITE_KEY "$work/disarmed.hprof"
rm "$work/disarmed.core" "$work/disarmed.hprof"
say "disarmed: no share, no key of shares, no passphrase in core and heap dump; no agreement key and no secret of heartbeats or satellites on the heap"

wait "$waiting"
whole "$work/erased.core"
grep -q 'exit code 78' "$nodes/amber/run/node.log" || fail "amber did not end with exit code 78: $(tail -3 "$nodes/amber/run/node.log")"
expect 0 scan "$work/amber-before" none SHARE,SHARE_KEY,PASSPHRASE,AGREEMENT_KEY,BEAT_KEY,SATELLITE_KEY "$work/erased.core" "$COUNTERSIGN_HOME"
rm "$work/erased.core"
say "erased $took ms after its sources fell silent (limit 30000): no share, no key of shares, no passphrase, no agreement key, no secret of heartbeats or satellites in the core at the process's end and in the $(find "$COUNTERSIGN_HOME" -type f | wc -l) files of the ring; amber keeps $(cd "$nodes/amber" && find keys shares guard -type f | sort | tr '\n' ' ')"
grep -q '"kind":"node-guard-erased"' "$nodes/amber/log/"*.jsonl || fail "no record of the erasing"
posted() { grep '"device":"amber","event":"missing-beats","severity":"critical"' "$work/posted" | grep -q "\"action\":\"$1\""; }
posted alarm && posted erase || fail "the web hook heard: $(cat "$work/posted")"
kill "$hook"
"$countersign" status --format json | tr -d ' \n' | has_line '"alarms":\[{"event":"missing-beats","severity":"critical"' || fail "status shows no alarm"
say "its web hook heard that it was disarmed and that it was erased; status shows the others' alarms"

expect 78 timeout 60 "$countersign" node run --conf "$nodes/amber/node.conf" >"$work/out" 2>&1
say "a restart is refused: $(grep -h -o 'this device is erased[^;]*' "$work/out" "$nodes/amber/run/node.log" | tail -1)"
# A lost mark is no fresh one.
rm "$work/basalt-before/guard/mark.jws"
expect 65 timeout 60 "$countersign" node run --conf "$work/basalt-before/node.conf" >"$work/out" 2>&1
say "a device without its mark does not start (exit 65)"
signs without-the-erased
say "the others go on signing"
