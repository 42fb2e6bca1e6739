# shellcheck shell=bash
# Sourced. Starts a private slapd and FreeRADIUS on loopback, for the logon modules of the crypto service.
#
#   start_directories FOLDER   creates FOLDER, and starts both
#   directories_settings       prints the blocks "ldap" and "radius" for service.logon in a node.conf
#   stop_directories           ends both; call it from the EXIT trap
#
# ldap:billing is in the group ldap:senders, and radius:archive in radius:readers. Both have $directory_password.
directory_password='a test password of three blocks, with ü'
directory_pids=()

free_port() { python3 -c 'import socket, sys
s = socket.socket(type=getattr(socket, "SOCK_" + sys.argv[1]))
s.bind(("127.0.0.1", 0))
print(s.getsockname()[1])' "$1"; }

# await_directory LOG COMMAND...: waits up to 30 s for the command to succeed.
await_directory() {
  local log=$1 _
  shift
  for _ in $(seq 150); do
    "$@" >/dev/null 2>&1 && return
    sleep 0.2
  done
  echo "a test directory did not start: $(tail -5 "$log")" >&2
  return 1
}

# Requires StartTLS, and treats a name with an empty password as an anonymous bind, as Active Directory does.
start_slapd() {
  local folder=$directories/ldap
  mkdir "$folder" "$folder/data"
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj /CN=slapd \
    -addext subjectAltName=IP:127.0.0.1 -keyout "$folder/tls.key" -out "$folder/tls.pem" 2>/dev/null
  cat >"$folder/slapd.conf" <<EOF
include /etc/ldap/schema/core.schema
include /etc/ldap/schema/cosine.schema
modulepath /usr/lib/ldap
moduleload back_mdb
TLSCertificateFile "$folder/tls.pem"
TLSCertificateKeyFile "$folder/tls.key"
allow bind_anon_dn
security tls=1
database mdb
suffix "dc=example,dc=org"
directory "$folder/data"
access to attrs=userPassword by anonymous auth
access to * by users read
EOF
  PATH=$PATH:/usr/sbin slapadd -f "$folder/slapd.conf" <<EOF
dn: dc=example,dc=org
objectClass: domain

dn: ou=apps,dc=example,dc=org
objectClass: organizationalUnit

dn: ou=groups,dc=example,dc=org
objectClass: organizationalUnit

dn: uid=billing,ou=apps,dc=example,dc=org
objectClass: account
objectClass: simpleSecurityObject
userPassword:: $(printf %s "$directory_password" | base64 -w0)

dn: cn=senders,ou=groups,dc=example,dc=org
objectClass: groupOfNames
member: uid=billing,ou=apps,dc=example,dc=org
EOF
  ldap_url=ldap://127.0.0.1:$(free_port STREAM)
  PATH=$PATH:/usr/sbin slapd -f "$folder/slapd.conf" -h "$ldap_url" -d none >"$folder/log" 2>&1 &
  directory_pids+=($!)
  await_directory "$folder/log" env LDAPTLS_CACERT="$folder/tls.pem" ldapwhoami -x -ZZ -H "$ldap_url"
}

# Requires a Message-Authenticator, and sends one, which versions before 3.2.5 do only on request.
start_freeradius() {
  local folder=$directories/radius
  mkdir -m 700 "$folder"
  (umask 077 && openssl rand -hex 24 >"$folder/secret")
  radius_port=$(free_port DGRAM)
  cat >"$folder/users" <<EOF
archive Cleartext-Password := "$directory_password"
	Filter-Id = "readers"
EOF
  cat >"$folder/radiusd.conf" <<EOF
libdir = /usr/lib/freeradius
logdir = "$folder"
run_dir = "$folder"
security {
  reject_delay = 0
}
client service {
  ipaddr = 127.0.0.1
  secret = $(cat "$folder/secret")
  require_message_authenticator = yes
}
modules {
  files {
    filename = "$folder/users"
  }
  pap {
  }
}
server default {
  listen {
    type = auth
    ipaddr = 127.0.0.1
    port = $radius_port
  }
  authorize {
    update reply {
      &Message-Authenticator := 0x00
    }
    files
    pap
  }
  authenticate {
    pap
  }
}
EOF
  chmod 600 "$folder/radiusd.conf" "$folder/users"
  PATH=$PATH:/usr/sbin freeradius -f -d "$folder" -l stdout >"$folder/log" 2>&1 &
  directory_pids+=($!)
  await_directory "$folder/log" grep -q 'Ready to process requests' "$folder/log"
}

start_directories() {
  directories=$1
  mkdir -m 700 "$directories"
  start_slapd
  start_freeradius
}

directories_settings() {
  cat <<EOF
ldap {
  urls = ["$ldap_url"]
  ca-file = "$directories/ldap/tls.pem"
  user-base = "ou=apps,dc=example,dc=org"
  group-base = "ou=groups,dc=example,dc=org"
}
radius {
  servers = ["127.0.0.1:$radius_port"]
  secret-file = "$directories/radius/secret"
}
EOF
}

stop_directories() {
  local pid
  for pid in "${directory_pids[@]}"; do
    kill "$pid" 2>/dev/null || true
    wait "$pid" 2>/dev/null || true
  done
  directory_pids=()
}
