# shellcheck shell=bash disable=SC2034,SC2154
# The life of a local ring whose admin key is Ed25519, and locked. People approve each change after its command has exited.
# After each step openssl and PyJWT verify the new records, and main signs under its first public key.
steps=(ring rsa-key console pause devices restore admin-key failover)
people=$work/people
approvers='ada bo'

# verifies_record FILE PUBLIC_KEY
verifies_record() {
  local record
  # Consents may follow the JWS, each after a tilde.
  record=$(cut -d"~" -f1 "$1")
  printf %s "${record%.*}" >record
  basenc -d --base64url <<<"${record##*.}==" >record.sig
  verifies_ed25519 record "$2"
  must /usr/bin/python3 -c 'import jwt, sys; jwt.decode(sys.stdin.read().strip(), open(sys.argv[1]).read(), ["EdDSA"])' "$2" <<<"$record"
}
# The records since the last call are signed by the admin key of that time.
verify_new_records() {
  local number last
  last=$(json .record cs ring record)
  for number in $(seq $((${verified:-0} + 1)) "$last"); do
    verifies_record "$nodes/../client/records/$(printf %06d "$number").jws" "$work/swa-key.pem"
  done
  remember "verified=$last"
  cs key public swa >"$work/swa-key.pem"
}
after_step() {
  verify_new_records
  file=$(document)
  approved sign "$file"
  verifies_ed25519 "$file" "$public_key"
}
