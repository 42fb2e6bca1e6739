# shellcheck shell=bash disable=SC2154
# A device ends again and again, and with it the only coordinator. Both come back, and no other node has to restart for that.
others() { for node in amber amber-server basalt basalt-server dolomite emerald quay dock mole; do count $node "node $node is starting"; done | xargs; }
runs_again() { [ "$(pid_of "$1")" != "$2" ] && kill -0 "$(pid_of "$1")"; }
# crash NODE: its supervisor starts it again.
crash() {
  local pid
  pid=$(pid_of "$1")
  kill -9 "$pid"
  eventually runs_again "$1" "$pid"
}

before=$(others) welcomes=$(count cobalt 'Welcome from')
[[ " $before " != *" 0 "* ]] || fail "a log shows no start: $before"
crash cobalt
eventually more cobalt 'Welcome from' "$welcomes"
kill -9 "$(pid_of coordinator)"
crash cobalt
crash cobalt
await_up "${devices[@]}" ada cleo felix
signs
[ "$(others)" = "$before" ] || fail "other nodes had to restart: $before, now $(others)"
