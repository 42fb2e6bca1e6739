#!/usr/bin/env bash
# Builds the manual's site strictly, and checks it in Chromium: links, other hosts, the search, colours and narrow screens.
# Needs Debian's mkdocs, mkdocs-material and python3-cmarkgfm, Node.js 26 or later, and chromium or $CHROMIUM.
# shellcheck source=deploy/acceptance/lib.sh
. "$(dirname "$0")/../lib.sh"
web=$root/deploy/acceptance/web
[[ -d $web/node_modules/playwright-core ]] || npm ci --prefix "$web" --ignore-scripts --no-audit --no-fund

mkdocs build --config-file "$root/deploy/site/mkdocs.yml" --site-dir "$work/site" || fail "the site does not build"
[ -z "$(find "$work/site" -type l)" ] || fail "the site has symbolic links"
SITE=$work/site node "$web/site.spec.js" || fail site.spec.js
