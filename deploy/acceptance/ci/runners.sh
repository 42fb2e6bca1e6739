# shellcheck shell=bash disable=SC2154
# Runs single jobs of the repository $project, for $tag and in the run $pipeline, with act or gitlab-ci-local. Each job gets a new workspace and none of this shell's variables.
# A job's output is also appended to $work/jobs.log.
runners=$root/target/runners/bin
ci=$root/deploy/acceptance/ci
[ -x "$runners/act" ] || fail "act is missing: run '.ci/install --full'"
[ -d "$ci/node_modules" ] || npm ci --prefix "$ci" --ignore-scripts --no-audit --no-fund
mkdir -p "$work"/{runner,artifacts}
# A command that puts a job into another network.
runner_place=()

on_runner() (
  cd "$project" || exit
  umask 022
  "${runner_place[@]}" env -i "PATH=$PATH" "HOME=$work/runner" "TMPDIR=$work/runner" LC_ALL=C.UTF-8 "COUNTERSIGN_JAVA_OPTS=${COUNTERSIGN_JAVA_OPTS:--XX:TieredStopAtLevel=1}" "$@" 2>&1 |
    tee -a "$work/jobs.log"
)

# stand_in ACTION: maps the commit that the Action pins to the directory that stands in for it.
stand_in() { echo "$(grep -m 1 -oE "actions/$1@[0-9a-f]{40}" "$project/.github/actions/countersign/action.yml")=$ci/$1"; }

# act_push REF [OPTION...]
act_push() {
  jq -n --arg ref "$1" '{$ref}' >"$work/event.json"
  on_runner ACT_DISABLE_VERSION_CHECK=1 "$runners/act" push "${@:2}" --eventpath "$work/event.json" \
    --platform ubuntu-latest=-self-hosted --action-offline-mode --no-cache-server --container-daemon-socket - --secret GITHUB_TOKEN=unused-secret \
    --local-repository "$(stand_in upload-artifact)" --local-repository "$(stand_in download-artifact)" \
    --env "ARTIFACTS=$work/artifacts" --env GITHUB_REPOSITORY=acme/app \
    --env "ACTIONS_ID_TOKEN_REQUEST_URL=$github_issuer/token?run=${pipeline:-1}" --env ACTIONS_ID_TOKEN_REQUEST_TOKEN=mock
}

# github JOB [SED_SCRIPT]: the script edits the workflow for this run. 'needs' is dropped, because act would repeat the earlier jobs.
github() {
  sed -e '/^ *needs:/d' -e "${2:-}" "$project/.github/workflows/signed-release.yml" >"$work/release.yml"
  act_push "refs/tags/$tag" --job "$1" --workflows "$work/release.yml"
}

gitlab_ci_local() {
  local tagged=()
  # It expands variables in values, where '$$' stands for '$'.
  [ -z "$tag" ] || tagged=(--variable "CI_COMMIT_TAG=${tag//$/\$\$}")
  on_runner node "$ci/node_modules/.bin/gitlab-ci-local" "$@" --force-shell-executor --shell-isolation --no-artifacts-to-source --no-color "${tagged[@]}"
}

# github_branch, gitlab_branch: run all that a push to a branch starts.
github_branch() { act_push refs/heads/main; }
gitlab_branch() { tag='' gitlab_ci_local; }

# gitlab JOB [OPTION...]: gitlab-ci-local ignores id_tokens, so this issues the token that the pipeline declares.
# Only the preview checks GitLab's schema, which is slow.
gitlab() {
  local name audience token
  [ -s "$work/pipeline.yml" ] || gitlab_ci_local --preview >"$work/pipeline.yml"
  read -r _ name _ audience < <(grep -m 1 -A 2 id_tokens: "$work/pipeline.yml" | xargs)
  token=$(curl -sSf -H 'Authorization: Bearer mock' "$gitlab_issuer/token?pipeline=${pipeline:-1}&audience=$audience" | jq -r .value)
  gitlab_ci_local "$@" --json-schema-validation=false --variable "${name%:}=$token"
}
