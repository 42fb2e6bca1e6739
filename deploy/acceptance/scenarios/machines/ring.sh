# shellcheck shell=bash disable=SC2154
# The ring of 'up --machines' exists as a whole or not at all, and anybody can check how it was made.
rings=$COUNTERSIGN_HOME/rings
up=(up --machines --bits 2048 --devices 3 --threshold 2 --heartbeat-sources 1 --wait 600)
private_files() { find "$rings" -name '*.pem' -o -name '*.p12' -o -name '*.pin' -o -name secrets; }
is_gone() { [ -z "$(processes_of_ring)" ]; }

# interrupt SIGNAL STAGE
interrupt() {
  "$countersign" "${up[@]}" --verbose 2>up.log &
  eventually grep -q "$2" up.log
  kill "-$1" $!
  wait $! 2>/dev/null || true
  eventually is_gone
  absent "$rings/local"
  says 1 '' cs status
}
interrupt TERM 'waiting for dealt'
none "SIGTERM leaves keys" private_files
interrupt KILL 'agreed of'

use_softhsm
mkdir "$work/credentials"
# The nodes inherit the directory, as they would from systemd.
CREDENTIALS_DIRECTORY=$work/credentials must cs "${up[@]}"
none "the killed attempt is left" find "$rings" -maxdepth 1 -name '.local.making-*'
must cs up
keep_public_key
signs
says 0 amber cs status
must json '.devices | length == 3' cs status
eventually cs doctor

kept=$(echo "$COUNTERSIGN_HOME"/ceremonies/local-*)
must cs ring ceremony verify "$kept/transcript"
must cmp "$kept/ring.jws" "$rings/local/ring.jws"
must openssl verify -CAfile "$kept/certificates/swa.pem" "$kept"/certificates/*.pem

# A device runs without the jars of the command line and the lab, and the lab's commands work all the same.
tr '\0' '\n' <"/proc/$(pid_of amber)/cmdline" >arguments
has arguments 'bcprov.*jar'
for jar in deploy-lab deploy-cli- deploy-admin deploy-acme picocli; do lacks arguments $jar; done
must ls -l "/proc/$(pid_of amber)/fd"
for jar in deploy-lab deploy-cli- deploy-admin deploy-acme picocli; do lacks said $jar; done
must cs lab drill simulate --seeds 1
