# shellcheck shell=bash disable=SC2154
# The manual's Java program adds zoe and signs a file, with locked keys and no command. Zoe's card then unlocks and approves too.
new_card zoe
cheapen zoe
file=$(document)
must java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC "-XX:SharedArchiveFile=$root/deploy/target/countersign.jsa" \
  -cp "$(product_path):$root/deploy/target/tools/*" "$root/deploy/docs/examples/AddPersonAndSign.java" \
  "$COUNTERSIGN_HOME/rings/team" "$people/ring.connection" "$people"/{ada,fay}.card "$people/zoe.enrol" "$(words_of zoe)" "$file"
has said 'zoe can approve'
verifies "$file"
remember 'approvers=fay zoe'
