#!/usr/bin/env bash
# The shipped alert rules, scrape configuration and dashboard, judged by promtool. It needs no ring and no build.
# shellcheck source=../lib.sh
. "$(dirname "$0")/../lib.sh"

command -v promtool >/dev/null || fail "promtool is missing: install Debian's package prometheus"
docs=$root/deploy/docs
rules=$docs/monitoring/alerts.yml
tests=$root/deploy/acceptance/monitoring/alerts-test.yml
accepts() { promtool "$@" >"$work/said" 2>&1 || fail "promtool $*: $(cat "$work/said")"; }

accepts check rules --lint=all --lint-fatal "$rules"
accepts test rules "$tests"
mapfile -t alerts < <(sed -n 's/^ *- alert: //p' "$rules")
for alert in "${alerts[@]}"; do
  grep -qF "alertname: $alert, exp_alerts: []" "$tests" || fail "no test in which $alert is quiet"
  grep -qF "alertname=\"$alert\", alertstate=\"firing\"" "$tests" || fail "no test in which $alert fires"
done
for annotation in summary description manual; do
  [ "$(grep -c "^ *$annotation: " "$rules")" = ${#alerts[@]} ] || fail "an alert has no $annotation"
done
while IFS='#' read -r page anchor; do
  sed -n 's/^##* //p' "$docs/$page" | tr 'A-Z ' 'a-z-' | has_line -xF "$anchor" || fail "the manual has no $page#$anchor"
done < <(sed -n 's/^ *manual: //p' "$rules")
say "each of ${#alerts[@]} alerts fires, stays quiet, and names a section of the manual"

cp "$docs"/monitoring/*.yml "$work"
touch "$work"/{monitor.token,coordinators.pem,services.pem}
accepts check config "$work/prometheus.yml"
say "the example configuration is valid"

# Each query becomes a recording rule. JSON is YAML.
jq '{groups: [{name: "dashboard", rules: [.panels[].targets[]?.expr | gsub("\\$__rate_interval"; "1m")]
  | to_entries | map({record: "query\(.key)", expr: .value})}]}' "$docs/monitoring/dashboard.json" >"$work/queries.yml"
accepts check rules "$work/queries.yml"
jq -e '[.panels[] | select(.type != "row") | .datasource.uid] | unique == ["${datasource}"]' \
  "$docs/monitoring/dashboard.json" >/dev/null || fail "a panel does not use the data-source variable"
say "all $(jq '.groups[0].rules | length' "$work/queries.yml") queries of the dashboard parse"
