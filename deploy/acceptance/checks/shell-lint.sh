#!/usr/bin/env bash
# The shell scripts that are newer than release 0.1.0 pass shellcheck, and the GitHub workflows of the manual and the repository pass actionlint.
set -euo pipefail
cd "$(dirname "$0")/../../.."
first_release=456115fda4a497a67e6cdfad5161c1788b0467f8
git diff --name-only --no-renames --diff-filter=A -z $first_release -- '*.sh' |
  xargs -0 shellcheck -x --source-path=SCRIPTDIR .ci/run .ci/install deploy/src/dist/client/countersign deploy/src/dist/bin/countersign-{gpg,store}
echo "ok: shellcheck"
# shellcheck disable=SC2016 # These are Markdown's backquotes.
sed -n '/^# \.github.*signed-release.yml$/,/^```$/{/^```/!p}' deploy/docs/reference/ci-jobs.md | PATH=target/tools/bin:$PATH actionlint -
PATH=target/tools/bin:$PATH actionlint .github/workflows/*.yml
echo "ok: actionlint"
