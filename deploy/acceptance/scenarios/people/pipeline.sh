# shellcheck shell=bash disable=SC2154
# CI jobs sign one file of 50 MB. A job with only its OIDC token asks and ends. Yuri follows the mail's link and compares
# the artifact in Chromium, and dee does so in the terminal, with her adopted PIV token. The issuer changes its key, and a later job collects.
commit=4b825dc642cb6eb9a060e54bf8d69288fbee4904
note='Release v2.4'
node "$web/mock-issuer.js" $commit v2.4 >issuer.url 2>issuer.log 3>&- &
mocks=($!)
node "$web/mock-mail.js" >smtp.port 2>smtp.log 3>&- &
mocks+=($!)
trap 'kill "${mocks[@]}"' EXIT
eventually test -s issuer.url
eventually test -s smtp.port

approved member add-requester pipeline --key main --no-oidc-bind-key --oidc-issuer "$(cat issuer.url)" --oidc-claim ref_protected=true
must cs member connection --output ring.connection
approved key public main --as openpgp --user-id 'Example Releases <release@example.org>' -o release.asc
cat >"$nodes/hub/notify.conf" <<END
consoles { console-2 = $(jq .url "$people/yuri.console.json") }
mail {
  server { host = "127.0.0.1", port = $(cat smtp.port) }, security = none
  from = "ring@example.org", to { yuri = "yuri@example.org" }
}
END

# The runners have an empty home.
runner() (
  unset COUNTERSIGN_RING
  COUNTERSIGN_HOME=$PWD/runner "$@"
)
# as_github_job ARGUMENT...
as_github_job() { ACTIONS_ID_TOKEN_REQUEST_URL="$(cat issuer.url)/token?v=1" ACTIONS_ID_TOKEN_REQUEST_TOKEN=mock runner cs "$@" --connection ring.connection; }
# as_gitlab_job ARGUMENT...: in the pipeline $RUN.
as_gitlab_job() {
  curl -sSf -H 'Authorization: Bearer mock' "$(cat issuer.url)/token?pipeline=$RUN&audience=countersign:$(fingerprint)" | jq -r .value |
    runner cs "$@" --connection ring.connection --oidc-token-file /dev/stdin
}
# ask_job SYSTEM: starts with only the built file, and succeeds if its request is open.
ask_job() {
  rm -rf dist && cp -r built dist
  "as_$1_job" sign dist/app.tar.gz --as openpgp --note "$note" --valid-for 7d --wait 0 || [[ $? == [45] ]]
}
# collect_job SYSTEM
collect_job() {
  "as_$1_job" sign dist/app.tar.gz --as openpgp --evidence --force --wait 0 &&
    runner cs "${verify[@]}" --require tag=v2.4 --require commit=$commit --require approvers=2
}
asked() { grep -oE '\b[0-9a-f]{64}\b' said | tail -n 1; }
verify=(verify dist/app.tar.gz dist/app.tar.gz.asc --evidence dist/app.tar.gz.asc.evidence --require key=main --ring ring.connection)

mkdir built
head -c 50000000 <(yes release || true) >built/app.tar.gz
must ask_job github
id=$(asked)
copy=$PWD/built/app.tar.gz
mail=yuri@example.org.eml
eventually grep -q '^Subject: .team. Document: sign app.tar.gz' $mail
has $mail "pipeline says: \"$note\"" 'CI repository: acme/app' 'CI tag: v2.4' "CI commit: $commit"
WORK=$work LINK=$(grep -o 'https://.*/#/request/.*' $mail) NOTE=$note COMMIT=$commit COPY=$copy COMMENT='Checked the commit' browse team-link

# A re-run builds the file again, has no pending file, and keeps the approval. Collecting fails as yet.
says 0 'people 1 of 2' ask_job github
has said "request $id"
says '[45]' 'people 1 of 2' collect_job github
absent dist/app.tar.gz.asc
says 0 "$note" at dee approve "$id" --document "$copy" --yes
has said "commit $commit" 'event push'
must as_github_job request download "$id" --output raw.sig --wait "$limit"

# A job's request for an SSH certificate reaches the ring, whose key is not for that.
must ssh-keygen -q -N '' -t ed25519 -f deploy
says 3 'not for ssh' as_github_job ca issue --ssh deploy.pub --key main --principal deploy -o deploy-cert.pub

# The issuer changes its key.
must cs status
lacks said 'OIDC issuer'
must curl -sSf "$(cat issuer.url)/rotate"
says '[12]' 'requester pipeline: its OIDC issuer has a key that is not pinned' cs doctor
read -ra cure < <(grep -o "member add-requester pipeline[^']*" said)
says 3 'add-requester' collect_job github
approved "${cure[@]}"
must cs status
lacks said 'OIDC issuer'

must collect_job github
has said "commit $commit" "note from pipeline: \"$note\"" 'yuri (person' 'dee (person' 'comment from yuri: "Checked the commit"'
mkdir -m 700 gnupg
must gpg --homedir gnupg --batch --no-autostart --import release.asc
says 0 'Good signature from "Example Releases' gpg --homedir gnupg --batch --no-autostart --verify dist/app.tar.gz{.asc,}
says 0 'tag v2.4' runner cs "${verify[@]}" --require repository=acme/app --require tag=v2.4 --require approver=yuri --require refusals=0

# On GitLab, a refusal's reason reaches the job and the other approvers.
echo release >built/app.tar.gz
RUN=2 must ask_job gitlab
id=$(asked)
says 2 'this pipeline run has no request' as_github_job request cancel "$id"
must at cy refuse "$id" --reason 'Not the tested build'
RUN=2 says 3 'Not the tested build' collect_job gitlab
eventually grep -q 'Not the tested build' $mail
rm "$nodes/hub/notify.conf"
RUN=3 must ask_job gitlab
approve "$(asked)" ada dee
RUN=3 soon 0 'tag v2.4' collect_job gitlab
