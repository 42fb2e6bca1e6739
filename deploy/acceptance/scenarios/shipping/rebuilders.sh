# shellcheck shell=bash disable=SC2154
# A key signs packages only once two sites have built them. The builder of cobalt was tampered with.
# shellcheck source=deploy/acceptance/library/rpm.sh
. "$root/deploy/acceptance/library/rpm.sh"
must cs key public built --as openpgp --user-id 'Example Builds <builds@example.org>' -o built.asc --wait "$limit"
for site in amber basalt cobalt; do
  mkdir $site
  must cs node configure agents-$site --builds $site
done
for key in built ed; do
  says 0 'only if it was rebuilt for 2 of its devices' cs key rebuilders $key --yes --wait "$limit"
done
says '[35]' 'grant' cs request grant --key built --count 1 --valid-for 1h --wait "$limit"

make_rpms dist 2
make_rpms amber 2
make_rpms cobalt 2 'a back door'
release=(sign dist/*.rpm --as rpm --key built --evidence -o signed/)
soon 4 'build of widget-1-1.0-1.noarch.rpm differs' ci_job "${release[@]}" --wait 2
soon 4 "waits for its site's build of widget-1-1.0-1.noarch.rpm and 1 more" ci_job "${release[@]}" --wait 2

make_rpms basalt 2
altered=(cs sign cobalt/widget-1-*.rpm --as rpm --key built -o altered.rpm)
says '[45]' '' "${altered[@]}" --wait 0
must ci_job "${release[@]}" --wait "$limit"
has said 'build of widget-1-1.0-1.noarch.rpm differs'
must rpm_accepts built.asc signed/*.rpm
verify=(cs verify signed/widget-2-1.0-1.noarch.rpm --evidence signed/widget-2-1.0-1.noarch.rpm.evidence --require key=built)
says 0 'matches the build at agents-basalt' "${verify[@]}" --require rebuilders=2
has said 'build of widget-1-1.0-1.noarch.rpm differs'
says 14 'somebody refused' "${verify[@]}" --require refusals=0
says 14 'rebuilt for amber, basalt' "${verify[@]}" --require rebuilder=cobalt
for site in amber basalt; do eventually grep -q agent:build-differs "$nodes/agents-$site"/log/log-*.jsonl; done
soon 5 differs "${altered[@]}" --wait 1
has said 'cannot be signed: a file differs'
says 0 'a file differs from the build for' cs status

# Two sites have the same list of checksums, but one lacks a file that it names.
echo tool | tee dist/tool >amber/tool
(cd dist && sha256sum tool) | tee {amber,basalt}/SHA256SUMS >dist/SHA256SUMS
sums=(cs sign dist/SHA256SUMS --as openpgp --key built)
soon 4 'SHA256SUMS names tool, and you have no copy' "${sums[@]}" --wait 2
cp dist/tool basalt
must "${sums[@]}" --wait "$limit"

# Its second request has another name than the file.
must cs sign dist/widget-1-*.rpm --as minisign --key ed --wait "$limit"
soon 5 'no build confirms' cs sign dist/widget-2-*.rpm --as minisign --key ed --trusted-comment 'any text' --wait 3

# A key that people's cards lock passes to new machines, once its locks include them.
echo 'version = 1, rules = [ { keys = [ release ], rebuilt = true } ]' >rules.conf
for site in amber basalt cobalt; do
  new_cards $site-{1,2}
  cheapen $site-{1,2}
  finished member add "$people/$site"-{1,2}.enrol --device $site --node agents-$site --rules rules.conf --accept-enrolments --yes
  for name in "$site"-{1,2}; do must cs node configure agents-$site --card "$people/$name.card" --pin-file "$people/$name.pin"; done
done
await_up {amber,basalt,cobalt}-2
finished key settings release --no-owner-consent --yes
finished key rebuilders release --yes
must cs sign dist/widget-1-*.rpm --as rpm --key release -o locked.rpm --wait "$limit"
must rpm_accepts "$work/release.asc" locked.rpm
