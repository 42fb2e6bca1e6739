# shellcheck shell=bash disable=SC2154
# An Ed25519 key certifies users and an RSA key hosts. A real sshd admits a user until the certificate is revoked.
user=$(id -un) address=$(free_address)
must cs key purposes ed ssh crl
must cs key purposes own document ssh
must cs key limits ed --permit "ssh-user:$user" --permit 'ssh-user:corp\desk' --exclude ssh-option:permit-port-forwarding --max-lifetime 1d
must ssh-keygen -q -N '' -t ecdsa -f user
must ssh-keygen -q -N '' -t ed25519 -f host
issue=(ca issue --ssh user.pub --key ed -o user-cert.pub)
says 3 'ssh-user:other is not permitted' cs "${issue[@]}" --principal "$user,other" --option clear
says 3 'permit-port-forwarding is excluded' cs "${issue[@]}" --principal "$user"
says 3 max-lifetime cs "${issue[@]}" --principal "$user" --option clear --days 2
must cs "${issue[@]}" --principal "$user" --principal 'corp\desk' --option no-port-forwarding --option 'force-command=echo admitted' \
  --option extension:login@github.com=desk
grep -o 'serial [0-9][0-9]*' said >lost || fail "no serial number in: $(cat said)"
says 0 login@github.com ssh-keygen -Lf user-cert.pub
must cs ca issue --ssh host.pub --key own --profile host --principal 127.0.0.1 -o host-cert.pub
must cs ca crl --ssh --key ed
must cs key public ed --as ssh -o users.pub
echo "@cert-authority * $(cs key public own --as ssh 2>/dev/null)" >known_hosts

printf '%s\n' "ListenAddress $address" "HostKey $PWD/host" "HostCertificate $PWD/host-cert.pub" "TrustedUserCAKeys $PWD/users.pub" "RevokedKeys $PWD/ed.krl" \
  'AuthorizedKeysFile none' 'AuthenticationMethods publickey' 'PidFile none' >sshd_config
[ "$user" != root ] || mkdir -p /run/sshd
/usr/sbin/sshd -De -f "$PWD/sshd_config" 2>sshd.log &
server=$!
trap 'kill $server' EXIT
eventually grep -q listening sshd.log
login=(ssh -F none -i user -o IdentitiesOnly=yes -o BatchMode=yes -o StrictHostKeyChecking=yes -o UserKnownHostsFile=known_hosts -p "${address#*:}" 127.0.0.1 false)
says 0 admitted "${login[@]}"
says 1 'did not issue it' cs ca revoke --ssh host-cert.pub --key ed
database=$(find "$nodes/coordinator/" -type d -name ca)
cp -a "$database" before
serial=$(grep -om 1 '[0-9][0-9]*' lost)
says 1 "but one with $serial" cs ca revoke --ssh --serial "${serial%?}" --key ed
says 0 "serial $serial, until" cs ca revoke --ssh --name "$user" --key ed
says 0 "^$serial  *revoked .* user $user," cs ca list --ssh --key ed --subject-key user.pub
must cs ca revoke --ssh --serials lost --key ed
lacks said 'no certificate'
# The database goes back to before the revocation, and the cure gives sshd its list again.
cp -a before/. "$database"
rm ed.krl "$database"/*ssh/*
soon 0 "^$serial .* user $user," cs ca list --ssh --key ed
soon 0 'authority ed: the CA database is behind' cs status
read -ra cure < <(grep -o 'ca crl --ssh --recover --key ed' said)
must cs "${cure[@]}"
says 255 'Permission denied' "${login[@]}"
has sshd.log revoked
must cs ca crl --ssh --key ed --fetch -o copy.krl
says 1 REVOKED ssh-keygen -Qf copy.krl user-cert.pub

# A key that ssh-keygen adds to the list stays revoked.
must ssh-keygen -k -u -f copy.krl host.pub
must cs ca crl --ssh --key ed --fetch -o copy.krl
for revoked in host.pub user-cert.pub; do says 1 REVOKED ssh-keygen -Qf copy.krl $revoked; done
