# shellcheck shell=bash disable=SC2154
# OpenSSL accepts the ring's time stamps, and a key refuses a certificate for a name outside its limits.

openssl req -x509 -newkey rsa:2048 -nodes -keyout root.key -subj /CN=Root -days 2 -out root.pem 2>/dev/null
cs key public tsa >tsa.pub
openssl x509 -new -force_pubkey tsa.pub -subj /CN=TSA -CA root.pem -CAkey root.key -days 1 -out tsa.pem \
  -extfile <(printf 'keyUsage=critical,digitalSignature\nextendedKeyUsage=critical,timeStamping\n')

# A busy test machine can take longer than the default tolerance.
must cs key limits tsa --time-tolerance 1m
"$countersign" serve timestamp --key tsa --certificate "$PWD/tsa.pem" --listen 127.0.0.1:0 --policy 1.2.3.4 --wait 50s >serve.out 2>serve.log &
server=$!

# to_be_signed HOST: writes the signed part of a certificate for that host.
to_be_signed() {
  openssl x509 -new -force_pubkey tsa.pub -subj "/CN=$1" -CA root.pem -CAkey root.key -days 1 -out "$1.pem" -extfile <(echo "subjectAltName=DNS:$1")
  openssl asn1parse -in "$1.pem" -strparse 4 -noout -out "$1.tbs"
}
to_be_signed www.example.com
to_be_signed www.example.org
must cs key limits sub --permit dns:Example.COM --max-lifetime 90d --no-ca
says 0 'dns:example.com' cs key limits sub
must cs sign www.example.com.tbs --key sub
says 3 'dns:www.example.org is not permitted' cs sign www.example.org.tbs --key sub

eventually grep -q http:// serve.out
url=$(grep -o 'http://.*' serve.out)
stamp() { curl -sS --max-time 60 -H 'Content-Type: application/timestamp-query' --data-binary "@$1.tsq" -o "$1.tsr" "$url"; }

echo 'the contract' >contract
openssl ts -query -data contract -sha512 -cert -out good.tsq 2>/dev/null
stamp good
says 0 'Verification: OK' openssl ts -verify -queryfile good.tsq -in good.tsr -CAfile root.pem
says 0 'Accuracy: 0x3C seconds' openssl ts -reply -in good.tsr -text
says 0 'good time stamp' cs verify contract good.tsr --public-key tsa.pem

openssl ts -query -data contract -sha1 -out weak.tsq 2>/dev/null
stamp weak
says 0 'unrecognized or unsupported algorithm' openssl ts -reply -in weak.tsr -text

kill "$server"
expect 143 wait "$server"
must cs key limits sub --clear all
