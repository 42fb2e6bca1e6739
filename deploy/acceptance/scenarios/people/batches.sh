# shellcheck shell=bash disable=SC2154
# People approve a batch for the locked key, while one device is down and across a restart of the coordinator. A grant lets the
# requester sign alone until its count is used. Another grant ends when a person refuses it.
for name in a b c one two three four; do echo "$name, $(next document)" >$name.txt; done
cs key public nightly >nightly.pem
says 3 'use a batch' cs request grant --key main --count 2

grant=$(ask request grant --key nightly --count 3 --valid-for 2h)
says 0 grant at ada approve "$grant" --yes
says 3 'not approved' cs sign one.txt --key nightly --grant
says 0 grant at cy approve "$grant" --yes
says 0 "$grant" cs request grant --key nightly --count 3 --valid-for 2h
must cs sign one.txt --key nightly --grant

batch=$(ask sign a.txt b.txt c.txt)
says 0 c.txt at ada approve "$batch" --yes
# Before a node goes down: afterwards, the devices might restart too, which voids the answers.
reboot_nodes hub
locks main 'request; locked (2 of ada, bo, cy, dee): amber, basalt, cobalt'
must cs sign two.txt --key nightly --grant --wait "$limit"

end_nodes cobalt
soon 0 'down: cobalt' cs status
must cs sign three.txt --key nightly --grant --wait "$limit"
for name in one two three; do verifies $name.txt nightly.pem; done
says 3 'used up' cs sign four.txt --key nightly --grant
says 0 'cobalt is down' at dee approve "$batch" --yes
must cs sign a.txt b.txt c.txt --evidence --wait "$limit"
boot cobalt
await_up cobalt
for name in a b c; do verifies $name.txt; done
says 0 'dee (person)' cs verify b.txt b.txt.sig --evidence b.txt.evidence --require key=main

grant=$(ask request grant --key nightly --count 5)
approve "$grant" ada dee
must at cy refuse "$grant" --reason 'not this week'
says 3 'not this week' cs sign four.txt --key nightly --grant "$grant"
eventually grep -rq "$grant" "$nodes/basalt/log/"
