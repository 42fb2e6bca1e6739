# shellcheck shell=bash disable=SC2034 # The variables are for the scripts that source this.
# The releases, oldest first: each has a directory of what was frozen.
frozen=$(realpath "$(dirname "${BASH_SOURCE[0]}")/../../src/test/resources/released")
mapfile -t releases < <(find "$frozen" -mindepth 1 -maxdepth 1 -type d -printf '%f\n' | sort -V)
latest=${releases[-1]}
