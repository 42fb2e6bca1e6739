# shellcheck shell=bash disable=SC2154
# The life of a console account: another pass phrase, key pair and second factor, its revocation, a viewer, and the idle lock.
WORK=$work browse team-account
