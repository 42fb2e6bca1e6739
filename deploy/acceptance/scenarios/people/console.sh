# shellcheck shell=bash disable=SC2154
# People enrol and decide in Chromium: for themselves, for a role and as a substitute.
add_agents_nodes console-{1,2}
for node in console-{1,2}; do
  must on "$node" node configure "$node" --console "https://localhost:$(free_address | cut -d: -f2)" --console-api "hub=$(api_of hub)"
done
boot console-{1,2}
for node in console-{1,2}; do eventually grep -qi 'console' "$work/logs/$node.log"; done
WORK=$work browse team-console
