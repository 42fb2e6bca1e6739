# shellcheck shell=bash disable=SC2154
# A requester with a client of its own gets nothing past people who compare, past a grant, or past verify.
grant=$(ask request grant --key granted --count 1 --valid-for 1h)
approve "$grant" pia ravi
has said 'OpenPGP primary key'
must cs request grant --key granted --count 1 --valid-for 1h --wait "$limit"
here=$PWD
(cd "$root/deploy/admin" && test_program admin.internal.approving.DishonestClient "$nodes/../client/client.conf" "$here" release granted "$grant") >sent
id_of() { sed -n "s/^$1 //p" sent; }
compares() { at "$1" approve "$(id_of "$2")" --document "$3" --yes; }
copy=genuine-install.sh/install.sh

# After 20 honest entries comes the signing input of another file, whose subject lacks a parameter.
says 6 'entry 21, install.sh, and .*dist has no such file' compares pia batch dist
cp $copy dist
says 1 'entry 21, install.sh .*no valid namespace' compares pia batch dist

# The OpenPGP fingerprint is a line of shell, and a CMS attribute is an archive.
says 6 'install.sh .*states the OpenPGP fingerprint' compares pia fingerprint $copy
says 1 'install.sh .*other CMS attributes' compares pia attribute $copy

# A key's revocation and a direct signature over it, each with a version 3 trailer, pose as files.
has sent '^revocation .*must be a sealed request of its own'
has sent "^granted .*no grant covers a signature over an OpenPGP key, which 'notes.bin' would make"
says 0 'OpenPGP signature over a key, of type 0x1f' at pia inbox "$(id_of statement)"
has said 'may revoke this key'

# The bytes that the key signed for an approved file pose as a file.
for name in $approvers; do must compares "$name" honest $copy; done
must cs request download "$(id_of honest)" --output honest.sig --evidence --wait "$limit"
says 6 'vouches only for install.sh, .*format sshsig' cs verify honest.bytes honest.sig --evidence ./*.evidence --require key=release

for name in batch fingerprint attribute statement; do says '[03]' '' cs request cancel "$(id_of $name)"; done
says '[03]' '' cs request cancel "$grant"
