# shellcheck shell=bash disable=SC2154
# One coordinator after another is moved, gets new keys or is exchanged, and all get new certificates. No request is lost.
approved request grant --count 500 --valid-for 1d
start_load --grant

moved=$(coordinators_that serves)
approved node address "$moved" "$(free_address)" --yes
eventually has_logged "$moved" 'moves this node to'
eventually all_ready
load_goes_on

approved node replace second --local --yes
eventually all_ready
load_goes_on

approved ring renew --all --days 3000 --yes
eventually all_ready
load_goes_on

approved member revoke third --yes
approved node add fourth --local --role coordinator --yes
eventually all_ready
load_goes_on
stop_load

says 0 'lacks coordinator fourth, and names the revoked coordinator third' at bo inbox
share_connection
