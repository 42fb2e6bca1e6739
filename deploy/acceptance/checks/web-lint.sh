#!/usr/bin/env bash
# The web pages of every module pass eslint, strict type checks and their unit tests. Needs Node 20.19 or later.
# Usage: web-lint.sh [eslint] [tsc] [test]    (default: all three)
set -euo pipefail
cd "$(dirname "$0")/../../.."
web=deploy/acceptance/web
tools=$web/node_modules/.bin
[[ -x $tools/eslint ]] || npm ci --prefix "$web" --ignore-scripts --no-audit --no-fund
(($#)) || set -- eslint tsc test

for step; do
  case $step in
  eslint)
    find . \( -name target -o -name node_modules -o -name .git \) -prune -o \
      -name '*.js' \( -path '*/src/main/resources/*' -o -path "./$web/*" \) -print0 |
      xargs -0 "$tools/eslint" --config "$web/eslint.config.js" --max-warnings 0
    ;;
  tsc) "$tools/tsc" --project "$web" ;;
  # The pages have no package.json that would declare them as modules.
  test) node --experimental-detect-module --no-warnings --test "$web"/*.test.js ;;
  *)
    echo "unknown step '$step': use eslint, tsc or test" >&2
    exit 2
    ;;
  esac
  echo "ok: $step"
done
