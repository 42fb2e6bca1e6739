# shellcheck shell=bash disable=SC2154
# A tarball that the record does not name is refused. A build that cannot start is rolled back at the first device.
mkdir -p broken extra/io/countersign/deploy/{node,training}
tar -xzf "$(tarball)" -C broken --wildcards '*/bin' '*/lib'
for class in node/DeviceMain node/NodeMain training/Training; do echo broken >extra/io/countersign/deploy/$class.class; done
jar -J-XX:TieredStopAtLevel=1 --create --file "$(echo broken/*/lib)/0-first.jar" -C extra .
tar -C broken -c "$(ls broken)" | gzip -1 >"$work/broken.tar.gz"

start_load --grant
approved ring software "$work/broken.tar.gz" --yes
says 6 'not the tarball that the record names' cs node update --from "$(tarball)"
basalt=$(pid_of basalt)
says 2 'amber did not come up .* It runs the former build again' cs node update --from "$work/broken.tar.gz"
runs_new "$(pid_of amber)" || fail "amber is not back on the former build"
[ "$(pid_of basalt)" = "$basalt" ] || fail "the update went on after a failure"
load_goes_on
stop_load
