# shellcheck shell=bash disable=SC2034
# For the scenarios whose service has the policy of 'up --service' and is unsealed by $approvers.
invoices=(--from billing --to archive --type invoice)

# People approve the request with which the service unseals.
unseal() {
  soon '[04]' '' cs service unseal --wait 0
  finished service unseal
}
