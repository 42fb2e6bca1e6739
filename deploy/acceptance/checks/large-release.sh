#!/usr/bin/env bash
# A CI job ships a Maven repository of 1,000 files, programs for two architectures, and a vendor's DLL that is left out.
# Two people approve from a sheet of at most 30 lines, exchanged programs stop them, and stock tools accept all that is published.
# Commands that handle the release run in processes of their own, with their usual heap. FILES replaces the count.
# shellcheck source=deploy/acceptance/scenarios/library.sh
. "$(dirname "$0")/../scenarios/library.sh"

files=${FILES:-1000} approvers='ada bo' people=$work/people
program=$root/deploy/admin/src/test/resources/io/countersign/client/internal/formats/app.exe

# ci_job RUN ARGUMENT...: runs a command with an empty home and a new token.
ci_job() {
  curl -sSf -H 'Authorization: Bearer mock' "$issuer/token?pipeline=$1&audience=countersign:$(fingerprint amber)" | jq -r .value >job.token
  COUNTERSIGN_HOME=$work/runner-$(next runner) "$countersign" "${@:2}" --connection "$people/ring.connection" --oidc-token-file job.token
}
# ask_in_run RUN: sets $id. Later jobs of the run do not get the pending files.
ask_in_run() {
  says '[45]' '' ci_job "$1" sign --list signing.conf --wait 0
  id=$(grep -oxE '[0-9a-f]{64}' said)
  rm -r signing.conf.pending
}
# approve_at_terminal NAME: the person compares the release with their own build.
approve_at_terminal() {
  COUNTERSIGN_HOME=$people/$1 SHELL=/bin/bash script --quiet --return --command "$(printf '%q ' "$countersign" approve "$id" --document rebuilt --yes \
    --card "$(card_of "$1")" --pin-file "$people/$1.pin" --connection "$people/ring.connection")" /dev/null
}

make_ring() {
  new_cards ada bo cy
  cheapen ada bo
  must cs up --unattended --one-process --bits 2048 --devices 3 --threshold 2 --heartbeat-sources 0 --wait 600 \
    --people "$people/ada.enrol,$people/bo.enrol,$people/cy.enrol"
  share_connection
  approved key add maven --as openpgp --yes
  approved key add code --as cms --unlock file --yes
  soon 0 'key maven, unlock request; locked' cs status --all
  approved key public maven --as openpgp --user-id 'Example Releases' -o maven.asc
  approved ca csr --key code --subject 'CN=Example Releases' -o code.csr
  must openssl req -x509 -newkey rsa:2048 -noenc -subj '/CN=Example Root' -keyout root.key -out root.pem
  must openssl x509 -req -in code.csr -CA root.pem -CAkey root.key -out code.pem -extfile <(printf 'keyUsage = digitalSignature\nextendedKeyUsage = codeSigning\n')
}

trust_issuer() {
  # The clean-up ends each process that names the working directory.
  ln -s "$web/mock-issuer.js" "$work"
  node "$work/mock-issuer.js" 4b825dc642cb6eb9a060e54bf8d69288fbee4904 v2.4.0 >issuer.url 2>issuer.log 3>&- &
  eventually test -s issuer.url
  issuer=$(cat issuer.url)
  approved member add-requester pipeline --key maven,code --no-oidc-bind-key --oidc-issuer "$issuer" --oidc-claim ref_protected=true --yes
  share_connection
}

build() {
  local n name directory suffix
  for n in $(seq $((files / 4))); do
    name=example-platform-connector-$n
    directory=dist/maven/org/example/platform/connectors/$name/2.4.0
    mkdir -p "$directory"
    echo "<project><artifactId>$name</artifactId></project>" >"$directory/$name-2.4.0.pom"
    for suffix in .jar -sources.jar -javadoc.jar; do printf 'PK\0%20000s' "$name$suffix" >"$directory/$name-2.4.0$suffix"; done
  done
  find dist -type f -exec sha1sum {} + | awk '{ printf "%s", $1 >($2 ".sha1"); close($2 ".sha1") }'
  for name in x64/tool.exe arm64/tool.exe x64/vendor.dll; do
    install -D -m 700 "$program" "dist/windows/$name"
    printf '%16s' "$name" >>"dist/windows/$name"
  done
  cp -a dist rebuilt
  cat >signing.conf <<'END'
from = dist
except = [ "**/vendor.dll", "**/*.sha1" ]
sign = [
  { files = "maven/**/*.{jar,pom}", as = openpgp, key = maven }
  { files = "windows/**/*.{exe,dll}", as = authenticode, key = code, certificate = code.pem }
]
END
}

exchanged_programs_stop_them() {
  local name
  cp {rebuilt/windows/x64,dist/windows/arm64}/tool.exe
  cp {rebuilt/windows/arm64,dist/windows/x64}/tool.exe
  ask_in_run 1
  for name in $approvers; do
    says 6 windows/arm64/tool.exe approve_at_terminal "$name"
    has said windows/x64/tool.exe
  done
  cat said
  cp -a rebuilt/windows dist
}

two_people_approve() {
  local name
  ask_in_run 2
  for name in $approvers; do
    says 0 v2.4.0 approve_at_terminal "$name"
    [ "$(wc -l <said)" -le 30 ] || fail "the sheet has $(wc -l <said) lines: $(excerpt said)"
  done
  cat said
}

collect() { must ci_job 2 sign --list signing.conf --wait 20m; }

evidence_verifies() {
  says 0 'is whole' "$countersign" verify --list signing.conf --ring "$people/ring.connection" --require compared=2 --require tag=v2.4.0
  must test "$(find evidence -name '*.evidence' | wc -l)" = 1
  say "$(du -sk --apparent-size evidence | cut -f1) KiB of evidence"
}

stock_tools_accept() {
  local file artifacts
  cp -a dist published
  cp -a signed/. published
  gpg --dearmor <maven.asc >maven.gpg
  mapfile -t artifacts < <(find published/maven -name '*.jar' -o -name '*.pom')
  must test ${#artifacts[@]} = "$files"
  for file in "${artifacts[@]}"; do
    must gpgv --keyring ./maven.gpg "$file.asc" "$file"
    echo "$(<"$file.sha1")  $file" >>sums
  done
  must sha1sum --check --quiet sums
  for file in published/windows/{x64,arm64}/tool.exe; do
    must osslsigncode verify -CAfile root.pem -in "$file"
    must test -x "$file"
  done
  must cmp {rebuilt,published}/windows/x64/vendor.dll
}

mkdir "$work"/{step,gnupg}
cd "$work/step"
export GNUPGHOME=$work/gnupg
for part in make_ring trust_issuer build exchanged_programs_stop_them two_people_approve collect evidence_verifies stock_tools_accept; do
  $part
  say "ok: $part, at $SECONDS s"
done
jobs -pr | xargs -r kill
stop_command_server
