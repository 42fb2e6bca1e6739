# shellcheck shell=bash disable=SC2154
# A newer feature raises no version. After the upgrade the machines approve what they did before, under explicit rules.
says 3 "has version 1: run 'countersign ring upgrade'" cs key refresh main --yes
says '[0-9]*' 'its records have version 1' cs doctor
upgrades 1
must json '[.approvers[].rules | length] | unique == [4]' cs member list
signs
must cs request grant --key main --count 1 --valid-for 1h --wait "$limit"
signs --grant
for mode in parallel serial; do proves "$files/$mode" main; done
