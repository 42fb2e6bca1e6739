#!/usr/bin/env bash
# OpenSSL accepts the ring's time stamps, and a key refuses a certificate for a name outside its limits.
set -euo pipefail

server='' limited=''
finish() {
  if [ -n "$server" ]; then
    kill "$server" 2>/dev/null || true
    wait "$server" || true
  fi
  [ -z "$limited" ] || "$CS" admin limits sub --clear all >clear.log 2>&1 || { cat clear.log; exit 1; }
}
trap finish EXIT

# exits CODE TEXT COMMAND...: the command ends with this code and says this.
exits() {
  local wanted=$1 text=$2 code=0
  shift 2
  "$@" >said 2>&1 || code=$?
  [ "$code" = "$wanted" ] && grep -qF -- "$text" said && return
  echo "$*: wanted exit $wanted and '$text', got exit $code: $(cat said)"
  exit 1
}

openssl req -x509 -newkey rsa:2048 -nodes -keyout root.key -subj /CN=Root -days 2 -out root.pem 2>/dev/null
"$CS" key public tsa >tsa.pub
openssl x509 -new -force_pubkey tsa.pub -subj /CN=TSA -CA root.pem -CAkey root.key -days 1 -out tsa.pem \
  -extfile <(printf 'keyUsage=critical,digitalSignature\nextendedKeyUsage=critical,timeStamping\n')

# A busy test machine can take longer than the default tolerance.
exits 0 '' "$CS" admin limits tsa --time-tolerance 1m
"$CS" timestamp serve --key tsa --certificate tsa.pem --listen 127.0.0.1:0 --policy 1.2.3.4 --wait 50s >serve.out 2>serve.log &
server=$!

# to_be_signed HOST: writes the signed part of a certificate for that host.
to_be_signed() {
  openssl x509 -new -force_pubkey tsa.pub -subj "/CN=$1" -CA root.pem -CAkey root.key -days 1 -out "$1.pem" -extfile <(echo "subjectAltName=DNS:$1")
  openssl asn1parse -in "$1.pem" -strparse 4 -noout -out "$1.tbs"
}
to_be_signed www.example.com
to_be_signed www.example.org
limited=yes
exits 0 '' "$CS" admin limits sub --permit dns:Example.COM --max-lifetime 90d --no-ca
exits 0 'dns:example.com' "$CS" admin limits sub
exits 0 '' "$CS" sign www.example.com.tbs --key sub
exits 3 'dns:www.example.org is not permitted' "$CS" sign www.example.org.tbs --key sub

for _ in $(seq 300); do
  if grep -q http:// serve.out || ! kill -0 "$server" 2>/dev/null; then break; fi
  sleep 0.1
done
url=$(grep -o 'http://.*' serve.out) || { cat serve.log; exit 1; }
ask() { curl -sS --noproxy '*' --max-time 60 -H 'Content-Type: application/timestamp-query' --data-binary "@$1.tsq" -o "$1.tsr" "$url"; }

echo 'the contract' >contract
openssl ts -query -data contract -sha512 -cert -out good.tsq 2>/dev/null
ask good
cat serve.log
exits 0 'Verification: OK' openssl ts -verify -queryfile good.tsq -in good.tsr -CAfile root.pem
exits 0 'Accuracy: 0x3C seconds' openssl ts -reply -in good.tsr -text
exits 0 'good time stamp' "$CS" verify contract good.tsr --public-key tsa.pem

openssl ts -query -data contract -sha1 -out weak.tsq 2>/dev/null
ask weak
exits 0 'unrecognized or unsupported algorithm' openssl ts -reply -in weak.tsr -text

kill "$server"
code=0
wait "$server" || code=$?
server=''
[ "$code" = 143 ] || { echo "the server ended with $code: $(cat serve.log)"; exit 1; }
