#!/usr/bin/env bash
# The web pages of every module pass eslint, strict type checks and their unit tests. Needs Node.js 26 or later.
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
  # The package named typescript is release 5, whose API openapi-typescript needs.
  tsc) node "$web/node_modules/typescript-7/bin/tsc" --project "$web" ;;
  test) node --no-warnings --test "$web"/*.test.js ;;
  *)
    echo "unknown step '$step': use eslint, tsc or test" >&2
    exit 2
    ;;
  esac
  echo "ok: $step"
done
