# shellcheck shell=bash disable=SC2154
# The release makes the ring, and one of two people approves a job's files.
use_build "$(release "$latest")"
new_cards ada bo cy
cheapen ada bo
must cs up --one-process --bits 2048 --devices 3 --threshold 2 --heartbeat-sources 1 --people "$people/ada.enrol,$people/bo.enrol,$people/cy.enrol" --wait 600
share_connection
keep_public_key
start_issuer
approved member add-requester pipeline --key main --oidc-issuer "$issuer" --oidc-claim ref_protected=true --yes

mkdir dist
for name in x86 arm; do echo "for $name" >dist/$name.tar; done
echo 'from = dist, signed-paths = true, sign = [ { files = "*.tar", key = main } ]' >signing.conf
says '[45]' 'is accepted' ci_job sign --list signing.conf --wait 0
remember "batch=$(sed -n 's/^key main: request \([0-9a-f]*\) is accepted$/\1/p' said)"
must at ada approve "$batch" --document "$PWD/dist" --yes
cp -a . "$work/release"

use_build "$countersign"
