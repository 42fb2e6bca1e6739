# Adds two jobs. NAME-ask asks a Countersign ring to sign the files of a signing list, and NAME-collect collects and verifies the signatures.
spec:
  inputs:
    client-url:
      description: The address of countersign-client-VERSION.zip.
    client-sha256:
      description: The SHA-256 of that archive.
      regex: ^[0-9a-fA-F]{64}$
    audience:
      description: The audience that 'member add-requester' printed.
      regex: ^countersign:[0-9a-f]{64}$
    needs:
      description: The jobs whose artifacts hold the files.
      type: array
    list:
      description: The signing list.
      default: signing.conf
    after:
      description: For a second round, the first round's list, which the collecting job verifies too. That job must need the first round's.
      default: ''
    connection:
      description: The ring's connection file.
      default: ring.connection
    from:
      description: The list's directory of inputs.
      default: dist
    to:
      description: The list's directory of results.
      default: signed
    evidence:
      description: The list's directory of evidence.
      default: evidence
    note:
      description: A note for the approvers.
      default: ''
    valid-for:
      description: The time that people have to approve.
      default: 7d
    wait:
      description: The longest time that the collecting job waits.
      default: 5m
    require:
      description: Demands on the evidence besides this project, commit and tag, one NAME=VALUE in a line.
      default: ''
    name:
      description: The prefix of the jobs' names.
      default: sign
    stage:
      description: The stage of both jobs.
      default: deploy
    image:
      description: An image with a JDK of version 17 or later, bash, curl and git.
      default: maven:3-eclipse-temurin-25
---
.$[[ inputs.name ]]-countersign:
  stage: $[[ inputs.stage ]]
  image: $[[ inputs.image ]]
  id_tokens:
    SIGN_TOKEN:
      aud: $[[ inputs.audience ]]
  # Inputs reach the scripts as variables, so that no shell parses them.
  variables:
    SIGN_CLIENT_URL: $[[ inputs.client-url ]]
    SIGN_CLIENT_SHA256: $[[ inputs.client-sha256 ]]
    SIGN_LIST: $[[ inputs.list ]]
    SIGN_AFTER: $[[ inputs.after ]]
    SIGN_CONNECTION: $[[ inputs.connection ]]
    SIGN_FROM: $[[ inputs.from ]]
    SIGN_NOTE: {value: '$[[ inputs.note ]]', expand: false}
    SIGN_VALID_FOR: $[[ inputs.valid-for ]]
    SIGN_WAIT: $[[ inputs.wait ]]
    SIGN_REQUIRE: {value: '$[[ inputs.require ]]', expand: false}
  before_script:
    - |
      # Checks the checkout, and installs the pinned client.
      fail() { printf 'countersign: %s\n' "$1" >&2; exit "${2:-1}"; }
      scratch=$(mktemp -d)
      set -o pipefail
      # Repeats warnings in yellow at the log's end, where the job's page opens.
      show_warnings() { awk '/^warning: / && !seen[$0]++ { print "\033[33m" $0 "\033[0m" }' "$scratch/log"; }
      touch "$scratch/log"
      trap 'show_warnings; rm -rf "$scratch"' EXIT

      # Artifacts are unpacked over the checkout, and over .git too. So the commit is hashed again into a new repository.
      committed() { git -C "$scratch/commit" "$@"; }
      offered() { GIT_OBJECT_DIRECTORY="$PWD/.git/objects" committed "$@"; }
      if [ "${#CI_COMMIT_SHA}" -eq 64 ]; then hash=sha256; else hash=sha1; fi
      git init --quiet "--object-format=$hash" "$scratch/commit" &&
        offered rev-list --objects "$CI_COMMIT_SHA^{tree}" >"$scratch/objects" &&
        echo "$CI_COMMIT_SHA" >>"$scratch/objects" &&
        offered pack-objects --quiet --stdout <"$scratch/objects" | committed index-pack --stdin >/dev/null &&
        GIT_LFS_SKIP_SMUDGE=1 committed read-tree --reset -u "$CI_COMMIT_SHA" &&
        committed ls-files -z ':(attr:!filter)' >"$scratch/tracked" ||
        fail 'the commit could not be read: use an image with git 2.29 or later, and the GIT_STRATEGY clone or fetch'
      for path in "$SIGN_LIST" "$SIGN_CONNECTION" ${SIGN_AFTER:+"$SIGN_AFTER"}; do
        [ -f "$scratch/commit/$path" ] || fail "$path is not in the commit, so an artifact could supply it: commit it" 6
      done
      while IFS= read -r -d '' path; do
        # A directory is a submodule.
        [[ -d $scratch/commit/$path && ! -L $scratch/commit/$path ]] || diff --brief --no-dereference "$scratch/commit/$path" "./$path" >/dev/null ||
          fail "$path differs from the commit: keep it out of the artifacts of earlier jobs" 6
      done <"$scratch/tracked"

      curl --fail --silent --show-error --location --globoff --retry 3 --output "$scratch/client.zip" --url "$SIGN_CLIENT_URL" ||
        fail 'the client could not be downloaded: check client-url'
      actual=$(sha256sum <"$scratch/client.zip" | cut -c1-64)
      [ "$actual" = "${SIGN_CLIENT_SHA256,,}" ] ||
        fail "the download has the SHA-256 $actual, not the pinned one, and was not run: check client-url and client-sha256"
      (cd "$scratch" && jar -xf client.zip)
      countersign() { sh "$scratch"/countersign-client-*/bin/countersign "$@"; }

      # sign WAIT: sets $status to 0 if the release is signed, and to 4 or 5 if it is pending. Any other outcome ends the job.
      sign() {
        (umask 077 && printenv SIGN_TOKEN >"$scratch/token")
        status=0
        countersign sign "--list=$SIGN_LIST" "--connection=$SIGN_CONNECTION" "--oidc-token-file=$scratch/token" \
          ${SIGN_NOTE:+"--note=$SIGN_NOTE"} "--valid-for=$SIGN_VALID_FOR" "--wait=$1" --format=json 2>&1 >"$scratch/result.json" |
          tee -a "$scratch/log" || status=$?
        [[ $status == [045] ]] || { cat "$scratch/result.json"; exit "$status"; }
      }
  artifacts:
    # Evidence names people.
    access: developer
    expire_in: 30 days

$[[ inputs.name ]]-ask:
  extends: .$[[ inputs.name ]]-countersign
  needs: $[[ inputs.needs ]]
  script:
    - sign 0
    - |
      # Warns before people approve, since the collecting job's artifact has the files and their signed copies.
      size=$(du -sm --apparent-size -- "$SIGN_FROM" | cut -f1) || size=0
      if [ "$CI_SERVER_HOST" = gitlab.com ]; then limit=1000; else limit=100; fi
      [ $((2 * size)) -le "$limit" ] ||
        echo "warning: with signed copies the artifact may have $((2 * size)) MB, and GitLab's default limit is $limit MB: have 'Maximum artifacts size' raised, or split the list" >>"$scratch/log"
    - |
      # Links the job's page to the consoles. Images with Java seldom have jq.
      links=$({ grep -oE '"https?://[^"\\]+/#/request/[0-9a-f]{64}"' "$scratch/result.json" || true; } |
        sed 's/.*/{"external_link": {"label": "Approve in the console", "url": &}}/' | paste -sd,)
      printf '{"countersign": [%s]}\n' "$links" >countersign-links.json
  artifacts:
    paths:
      - $[[ inputs.from ]]
      - $[[ inputs.list ]].pending
      - $[[ inputs.evidence ]]/*.release
      - countersign-links.json
    reports:
      annotations: countersign-links.json

$[[ inputs.name ]]-collect:
  extends: .$[[ inputs.name ]]-countersign
  needs:
    - $[[ inputs.name ]]-ask
  when: manual
  # The pipeline must not pass without signatures.
  allow_failure: false
  script:
    - sign "$SIGN_WAIT"
    - |
      # Verifies the result.
      [ "$status" -eq 0 ] || fail 'the release is still pending: run this job again when people have approved and the devices are up' "$status"
      demands=("repository=$CI_PROJECT_PATH" "commit=$CI_COMMIT_SHA" ${CI_COMMIT_TAG:+"tag=$CI_COMMIT_TAG"})
      while read -r demand; do
        [ -z "$demand" ] || demands+=("$demand")
      done <<<"$SIGN_REQUIRE"
      for list in ${SIGN_AFTER:+"$SIGN_AFTER"} "$SIGN_LIST"; do
        countersign verify "--list=$list" "--ring=$SIGN_CONNECTION" "${demands[@]/#/--require=}" 2>&1 | tee -a "$scratch/log" || exit $?
      done
  artifacts:
    paths:
      - $[[ inputs.from ]]
      - $[[ inputs.to ]]
      - $[[ inputs.evidence ]]
