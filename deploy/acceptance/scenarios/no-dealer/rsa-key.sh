# shellcheck shell=bash disable=SC2154
# The ring gains an RSA key, although its admin key has no size to give it.
approved key add legacy --type rsa --as raw --compare digests
says 0 'legacy .* RSA-3072 ' cs status
cs key public legacy >legacy.pem
file=$(document)
approved sign "$file" --key legacy --evidence
verifies "$file" legacy.pem
must cs verify "$file" "$file.sig" --evidence "$file.evidence" --require key=legacy --ring "$(fingerprint)"
approved key delete legacy --yes
