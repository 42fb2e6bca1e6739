# shellcheck shell=bash disable=SC2154
# A CI job with only its OIDC token asks for a release signature, and says why. Yuri follows the mail's link in Chromium, and dee
# approves with her adopted PIV token. The evidence names the commit, the note and both of them.
commit=4b825dc642cb6eb9a060e54bf8d69288fbee4904
note='Release 2.4'
node "$web/mock-issuer.js" $commit >issuer.url 2>issuer.log 3>&- &
mocks=($!)
node "$web/mock-mail.js" >smtp.port 2>smtp.log 3>&- &
mocks+=($!)
trap 'kill "${mocks[@]}"' EXIT
eventually test -s issuer.url
eventually test -s smtp.port

approved member add-requester pipeline --key main --oidc-issuer "$(cat issuer.url)" --oidc-claim repository=acme/app
must cs connection --output job.connection
cat >"$nodes/hub/notify.conf" <<END
consoles { console-2 = $(jq .url "$people/yuri.console.json") }
mail {
  server { host = "127.0.0.1", port = $(cat smtp.port) }, security = none
  from = "ring@example.org", to { yuri = "yuri@example.org" }
}
END

# job OPTION...: the runner has an empty home, the public connection file and what GitHub Actions gives it.
job() (
  unset COUNTERSIGN_RING
  COUNTERSIGN_HOME=$PWD/runner ACTIONS_ID_TOKEN_REQUEST_URL="$(cat issuer.url)/token?v=1" ACTIONS_ID_TOKEN_REQUEST_TOKEN=mock \
    cs sign app-2.4.txt --key main --connection job.connection --note "$note" --evidence "$@"
)
echo 'version 2.4' >app-2.4.txt
says '[45]' '' job --wait 0

mail=yuri@example.org.eml
eventually grep -q '^Subject: .team. Document: sign app-2.4.txt' $mail
rm "$nodes/hub/notify.conf"
has $mail "pipeline says: \"$note\"" 'CI repository: acme/app' 'CI branch: main' "CI commit: $commit"
link=$(grep -o 'https://.*/#/request/.*' $mail)
WORK=$work LINK=$link NOTE=$note COMMIT=$commit COMMENT='Checked the commit' browse team-link
says '[45]' 'people 1 of 2' job --wait 0
absent app-2.4.txt.sig
says 0 "$note" at dee approve "${link##*/}" --yes
has said "commit $commit" 'event push'

# A later job gets its token as on GitLab, and pipes it in.
token() { curl -sSf -H 'Authorization: Bearer mock' "$(cat issuer.url)/token?audience=countersign:$(fingerprint)" | jq -r .value; }
must job --wait "$limit" --oidc-token-file /dev/stdin < <(token)
verifies app-2.4.txt
must cs verify app-2.4.txt app-2.4.txt.sig --evidence app-2.4.txt.evidence
has said "commit $commit" "note from pipeline: \"$note\"" 'yuri (person' 'dee (person' 'comment from yuri: "Checked the commit"'

# The issuer changes its key.
must cs status
lacks said 'OIDC issuer'
must curl -sSf "$(cat issuer.url)/rotate"
says '[12]' 'requester pipeline: its OIDC issuer has a key that is not pinned' cs doctor
read -ra cure < <(grep -o "member add-requester pipeline[^']*" said)
says 3 'add-requester' job --force --wait 0
approved "${cure[@]}"
must cs status
lacks said 'OIDC issuer'
