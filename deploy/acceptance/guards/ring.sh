# Sourced by the scripts that show guards on a ring of processes: one ring for all parts of a script, for to start it costs more than any of them; each
# part leaves it as the next one needs it.
. "$root/deploy/acceptance/guards/disk.sh"

now() { date +%s%N; }
since() { echo $((($(now) - $1) / 1000000)); }
disarmed() { grep -q 'is disarmed' "$nodes/$1/run/node.log"; }
# armed DEVICE: whether it is, by the last that its log says of it.
armed() { grep -E 'is armed with|is disarmed' "$nodes/$1/run/node.log" | tail -1 | grep -q 'is armed with'; }
pid_of() { pgrep -f "java.*$nodes/$1/node.conf" | head -1; }
logged() { cat "$nodes/$1"/log/*.jsonl; }
# again NODE...: starts devices that were killed, and waits until each is armed anew.
again() {
  local device before=()
  for device; do
    before+=("$(count "$device" 'is armed with')")
    expect 0 "$countersign" node start "$device" >/dev/null
  done
  for device; do
    until_true 90 more "$device" 'is armed with' "${before[0]}"
    before=("${before[@]:1}")
  done
}
# signs NAME: a new document of that name is signed.
signs() {
  printf '%s' "$1" >"$work/$1"
  expect 0 "$countersign" sign "$work/$1" --wait 120 2>"$work/talk"
}

expect 0 "$countersign" up --machines --devices 4 --threshold 2 --bits 2048 --satellites 3 --disarm-after 6000 --erase-after 3600000 >/dev/null 2>&1
signs first
say "four devices hear three heartbeat sources, ask three satellites and sign"

# parts NAME...: runs them in this order, then ends the ring.
parts() {
  local part start
  for part; do
    start=$SECONDS
    . "$root/deploy/acceptance/guards/$part.sh"
    say "== $part: $((SECONDS - start)) s"
  done
  expect 0 "$countersign" down >/dev/null
  [ -z "$(leftovers)" ] || fail "left behind: $(leftovers)"
}
