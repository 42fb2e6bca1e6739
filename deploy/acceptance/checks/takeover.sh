#!/usr/bin/env bash
# Three coordinators without a database, each in its own process. The serving one is killed between a request's two approvals,
# and another finishes that request. site-loss.sh does the same with whole sites.
# shellcheck source=deploy/acceptance/scenarios/library.sh
. "$(dirname "$0")/../scenarios/library.sh"
undo() { stop_command_server; }
mkdir "$work/step"
cd "$work/step"

new_cards ada bo
cheapen ada bo
must cs ring create --no-dealer --unattended --devices 2 --threshold 2 --heartbeat-sources 0 --coordinators 3 --people "$work/people/ada.enrol,$work/people/bo.enrol"
own_process coordinator-{1,2,3}
must cs up --one-process --wait 600
eventually can_fail_over coordinator-{1,2,3}
keep_public_key
share_connection

file=$(document)
id=$(ask sign "$file")
approve "$id" ada
serving=$(cs status --format json 2>/dev/null | jq -r .coordinator)
kill_nodes "$serving"
approve "$id" bo
must cs request download "$id" --output "$file.sig" --wait "$limit"
verifies_ed25519 "$file" "$public_key"
say "$serving was killed after one approval, and another coordinator finished the request, $SECONDS s"
