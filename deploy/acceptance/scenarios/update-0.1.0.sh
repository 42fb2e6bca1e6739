# shellcheck shell=bash disable=SC2034
# A running ring of release 0.1.0, which cannot update itself, is upgraded by hand. It needs that release built.
steps=(rolling-upgrade)
