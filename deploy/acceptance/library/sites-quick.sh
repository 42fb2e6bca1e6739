# shellcheck shell=bash disable=SC2154 # sites.sh sets the variables.
# Sourced after sites.sh. Starting Java costs more than most commands do, so a person's host keeps one JVM, the scenarios' CommandServer.
# It runs the commands with which a check watches the ring and approves. Those of a page or a cure keep their own process and terminal.
quick_home=/opt/quick

# install_quick PERSON
install_quick() {
  local tests=$root/deploy/target/test-classes/io/countersign there
  there=$(host_path "$1" $quick_home)
  install -D -m 644 -t "$there/classes/io/countersign/deploy/cli" "$tests"/deploy/cli/CommandServer{,\$Redirect}.class
  install -D "$root/deploy/acceptance/scenarios/command.sh" "$there/bin/countersign"
  on "user@$1" "umask 077 && echo 'only for this test' >.pin"
  on "$1" 'cat >/etc/systemd/system/quick.service && systemctl --quiet enable --now quick' <<END
[Service]
User=user
WorkingDirectory=~
RuntimeDirectory=quick
Environment=LC_ALL=C.UTF-8
ExecStartPre=mkfifo /run/quick/calls
ExecStart=java -Xmx256m -XX:+UseSerialGC ${quick_jit[*]} --add-opens java.base/java.util=ALL-UNNAMED \
  -Djava.util.concurrent.ForkJoinPool.common.parallelism=2 -XX:SharedArchiveFile=/usr/lib/countersign/countersign.jsa \
  -Dcountersign.log=WARN -Dcountersign.log.form=text \
  -cp $(on "$1" 'printf %s: /usr/lib/countersign/lib/*.jar')$quick_home/classes io.countersign.deploy.cli.CommandServer /run/quick/calls
ExecStartPost=sh -c 'echo \$MAINPID >/run/quick/pid'
[Install]
WantedBy=multi-user.target
END
}

# quick PERSON COMMAND: runs a shell command without a terminal. The output of countersign appears only when it has ended.
quick() {
  on "user@$1" "export PATH=$quick_home/bin:\$PATH LAUNCHER=/usr/bin/countersign COMMAND_SERVER=/run/quick COMMAND_DIRECTORY=/home/user \
    COUNTERSIGN_PIN_FILE=.pin && $2"
}
status() { quick ada 'countersign status --format json' 2>/dev/null; }
approve_as() { quick "$1" "countersign approve $2 --card $1.card --connection team.connection --yes ${compared:+--document $compared}" >"$typed_log.$1" 2>&1; }

# approved ARGUMENTS: Ada asks and does not wait, two people approve, and she repeats her command.
approved() {
  local code=0
  quick ada "countersign $1 --wait 0" >"$typed_log" 2>&1 || code=$?
  [[ $code = [45] ]] || fail "exit $code of '$1': $(tail -n 15 "$typed_log")"
  approve_printed
  quick ada "countersign $1 --wait 2m" >"$typed_log" 2>&1 || fail "exit $? of the repeated '$1': $(tail -n 15 "$typed_log")"
}

# cheapen_cards PERSON...: encrypts their cards again at Argon2id's lowest cost.
cheapen_cards() {
  local person
  for person; do
    (umask 077 && on "user@$person" "cat $person.card" >"$work/$person.card")
    echo 'only for this test' >"$work/$person.pin"
  done
  java -cp "$(test_classpath)" io.countersign.agent.internal.CheapCards "${@/#/$work/}"
  for person; do on "user@$person" "cat >$person.card" <"$work/$person.card"; done
}
