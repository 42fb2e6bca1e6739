# shellcheck shell=bash disable=SC2154
# osslsigncode accepts a batch of Windows files with the ring's time stamps, and a signature for a kernel module verifies with its evidence.
"$countersign" serve timestamp --key tsa --certificate "$work/tsa.crt" --listen 127.0.0.1:0 --policy 1.2.3.4 --wait 50s >serve.out 2>serve.log &
server=$!
# A busy test machine can take longer than the default tolerance.
must cs key limits tsa --time-tolerance 1m --wait "$limit"

samples=$root/deploy/admin/src/test/resources/io/countersign/client/internal/formats
cp "$samples"/{app.exe,setup.msi} /usr/i686-w64-mingw32/lib/zlib1.dll .
files=(app.exe setup.msi zlib1.dll)
eventually grep -q http:// serve.out
# In a process of its own, which has to find Jsign in the tools.
must "$countersign" sign "${files[@]}" --as authenticode --key main --certificate "$work/main.crt" --description Widget \
  --timestamp-url "$(grep -o 'http://.*' serve.out)" --evidence --output signed/ --wait "$limit"
lacks said Log4j
kill "$server"
expect 143 wait "$server"
for file in "${files[@]}"; do
  says 0 'Timestamp Server Signature verification: ok' osslsigncode verify -CAfile "$work/root.pem" -TSA-CAfile "$work/root.pem" -in "signed/$file"
  has said 'Text description: Widget'
  lacks said 'invalid PE checksum'
done
says 0 'good Authenticode signature' cs verify signed/setup.msi --evidence signed/setup.msi.evidence --require key=main --ring "$(fingerprint)"

# Too large for a request to enclose.
truncate -s 2M widget.ko
must cs sign widget.ko --as cms --no-attributes --key main --certificate "$work/main.crt" --evidence --wait "$limit"
must openssl cms -verify -binary -inform DER -in widget.ko.p7s -content widget.ko -certfile "$work/main.crt" -noverify -out /dev/null
says 0 'good CMS signature' cs verify widget.ko widget.ko.p7s --evidence widget.ko.p7s.evidence --require key=main --ring "$(fingerprint)"
