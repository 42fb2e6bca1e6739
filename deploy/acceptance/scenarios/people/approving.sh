# shellcheck shell=bash disable=SC2154
# A file card and a token approve a release. The requester alone, or with one approval, gets nothing. A webhook hears of it,
# and of a refusal, which is no veto here.
echo "webhook = \"$(listen_for_posts "$PWD/notices")\"" >"$nodes/hub/notify.conf"
echo 'version 1.0' >release.txt
id=$(ask sign release.txt)
says 0 '| version 1.0' at ada approve "$id" --yes
has said 'also unlocks the share of key main at amber, basalt, cobalt'
says 4 'waits for bo, cy, dee' cs sign release.txt --wait 2
absent release.txt.sig
must at cy refuse "$id" --reason 'Too early'
says 0 'ada (person)' at bo approve "$id" --yes
has said 'Too early'
must cs sign release.txt --wait "$limit" --evidence
verifies release.txt
says 0 'bo (person)' cs verify release.txt release.txt.sig --evidence release.txt.evidence --require key=main
says 14 'refused by cy: Too early' cs verify release.txt release.txt.sig --evidence release.txt.evidence --require key=main --require refusals=0
cp release.txt* "$work"
eventually grep -q request.ended notices
has notices 'request.refusal.*Too early'
# shellcheck disable=SC2016 # A jq program.
must jq -es --arg id "$id" '.[0] | .event == "request.waiting" and .request == $id and .people == ["ada", "bo", "cy", "dee"]' notices
rm "$nodes/hub/notify.conf"
stop_listening "$PWD/notices"

# People answer a rehearsal with their cards, and the next one asks them again.
soon 4 'pending person  ada' cs ring rehearse
says 0 'a rehearsal waits for your card' at ada inbox
says 0 'has answered' at ada ring rehearse --card "$(card_of ada)"
says 4 'proved  person  ada .*agreement key' cs ring rehearse
has said 'pending person  bo'
for name in bo cy dee; do says 0 'has answered' at $name ring rehearse --card "$(card_of $name)"; done
soon 0 'proved  person  bo' cs ring rehearse
has said 'locked  device  amber  *swa/'
says 0 'no rehearsal is waiting' at dee ring rehearse --card "$(card_of dee)"
says 4 'pending person  ada' cs ring rehearse --key main
