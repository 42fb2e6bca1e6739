# shellcheck shell=bash disable=SC2154
# The steps of 'ring protections', typed from top to bottom, give the ring all that one machine can have.
names_of() { jq -r --arg state "$1" '[.protections[] | select(.state == $state).name] | join(" ")' view.json; }
look() { cs ring protections --format json >view.json; }
lacks_nothing() { look && [ -z "$(names_of lacks)$(names_of unknown)" ]; }

approved sign "$(document)" --key main
approved sign "$(document)" --key main --as sshsig
says 0 '^protection [1-9] more .* countersign ring protections$' cs status
says 0 '^protection [1-9] more ' cs doctor
says 0 'key main has lately signed as raw and sshsig' cs ring protections
cat said

use_softhsm
echo 'the PIN of the tokens' >"$work/token.pin"
look
mapfile -t advised < <(jq -r '.protections[].steps[].command | join(" ")' view.json)
for line in "${advised[@]}"; do
  read -ra words <<<"${line/NAMES/ada,bo,cy}"
  case $line in
    'node protect '*)
      new_token "${words[2]}" "$(cat "$work/token.pin")"
      words=("${words[@]/URI/pkcs11:token=${words[2]}?module-path=$softhsm}")
      must cs "${words[@]/PINFILE/$work/token.pin}" --token-env "SOFTHSM2_CONF=$SOFTHSM2_CONF"
      ;;
    'node kill '*) stop_nodes "${words[2]}" ;;
    'node start '*) start_nodes "${words[2]}" && await_up "${words[2]}" ;;
    *) finished "${words[@]}" --yes ;;
  esac
done

# The comparison has stopped the grant of key main, so a second look advises its lock.
says 0 'countersign key settings main --unlock request' cs ring protections
finished key settings main --unlock request --yes
eventually lacks_nothing
[[ " $(names_of has) " == *' release-keys-locked '* ]] || fail "$(cat view.json)"
[ "$(names_of unavailable)" = 'admin-key-without-dealer append-only-stores renewing-backups' ] || fail "$(cat view.json)"
must json '.lackingProtections == []' cs status
says 0 'has all the protections that it can get' at ada ring protections
says 3 '' cs sign "$(document)" --key main --as sshsig --wait 0
file=$(document)
id=$(ask sign "$file" --key sshsig --as sshsig)
for name in ada bo; do must at $name approve "$id" --document "$file" --yes; done
must cs sign "$file" --key sshsig --as sshsig --wait "$limit"

# The later steps sign under a grant, which a key that is always compared, or locked, does not take.
approved key limits main --clear all --yes
approved key settings main --unlock file --yes
finished key unlock main
approved request grant --key main --count 500 --valid-for 1d
signs --grant
