# shellcheck shell=bash disable=SC2154
# The release makes all of it.
use_build "$(release "$latest")"
remember 'approvers=ada bo'
new_cards ada bo cy
cheapen ada bo
shape=(--bits 2048 --devices 3 --threshold 2 --heartbeat-sources 1 --people "$people/ada.enrol,$people/bo.enrol,$people/cy.enrol")
# The update moves nodes of both kinds: with a process of their own, and inside the supervisor.
up=(up --one-process)
JAVA_TOOL_OPTIONS=$COUNTERSIGN_CLIENT_OPTS must "$LAUNCHER" ring create "${shape[@]}"
own_process amber cobalt coordinator
must cs "${up[@]}" --wait 600
share_connection
keep_public_key

echo 'version = 2, ring = local, lead = amber
keys = [
  { name = ca, purposes = [ x509, crl, ocsp, csr ], bits = 2048, threshold = 2, quorum = 2 }
  { name = unwrap-main, purpose = unwrap, bits = 2048, threshold = 2, quorum = 2 }
]' >keys.conf
approved key add keys.conf
approved key settings ca --unlock request
approved ca init --subject 'CN=Released Root' -o "$work/root.pem"
must openssl req -new -nodes -newkey ed25519 -keyout old.key -out old.csr -subj /CN=old.example.com
approved ca issue old.csr --profile server -o "$work/old.pem"
approved ca revoke "$work/old.pem" --reason key-compromise -o ca.crl

# 'up' adds the service and its policy, and each waits for people.
has_service() { approve_open && cs "${up[@]}" --service --wait 3; }
eventually has_service
unseal
echo 'Invoice 17: 1200 EUR' >"$work/invoice"
must cs service 'do' encrypt "${invoices[@]}" "$work/invoice"

approved backup amber --custodians ada,bo,cy --need 2 -o "$work/usb"
approved request grant --count 500 --valid-for 1d
must cs sign "$work/invoice" --grant --evidence

# This build's client works with the released ring.
says '[45]' 'is accepted' "$countersign" sign "$(document)" --note 'Release 2.4' --wait 0
must json 'all(.findings[]; .cause != "node-too-old")' "$countersign" status
