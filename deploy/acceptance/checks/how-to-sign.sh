#!/usr/bin/env bash
# Runs the commands of docs/sign/signature-formats.md and existing-tools.md, and those for Vault, on small inputs. Compares their output with the pages.
# Needs the tools of '.ci/install --full', and root: Vault and pdfsig know public hosts, so they get only a loopback.
# VERBOSE=1 shows all output.
[ "${1:-}" = --isolated ] || exec unshare --net bash "$0" --isolated
# shellcheck source=deploy/acceptance/scenarios/library.sh
. "$(dirname "$0")/../scenarios/library.sh"
# shellcheck source=deploy/acceptance/library/page.sh
. "$(dirname "$0")/../library/page.sh"
# shellcheck source=deploy/acceptance/library/rpm.sh
. "$(dirname "$0")/../library/rpm.sh"

ip link set lo up
PATH=$PATH:$root/target/shipping/bin:$root/target/packagers/bin:$(newest /usr/lib/linux-kbuild-*/scripts)
# The page stops a server by the id of its subshell.
countersign() { if [ "$1" = serve ]; then exec "$countersign" "$@"; else cs "$@"; fi; }
token='' vault=''
undo() { kill "$vault" "$token" 2>/dev/null || true; }
mkdir "$work/step"
cd "$work/step"

export VAULT_ADDR=http://127.0.0.1:8200 VAULT_TOKEN=trial
vault server -dev -dev-no-store-token -dev-root-token-id=trial >vault.log 2>&1 3>&- &
vault=$!

make_rpms "$PWD/built" 1
cp built/*.rpm widget.rpm
must helm create widget
must helm package widget --version 1.0.0
cp /usr/lib/systemd/boot/efi/systemd-boot*.efi boot.efi
cc -c -x c -o widget.ko - <<<'int init_module(void) { return 0; }'

cp "$root/deploy/client/target/countersign-jca.jar" .
echo '<manifest package="org.example.app"/>' >AndroidManifest.xml
must aapt package -M AndroidManifest.xml -F app.apk

mkdir update
head -c 16384 /dev/zero | openssl enc -aes-128-ctr -pbkdf2 -nosalt -k "$seed" >update/root.img
printf '%s\n' '[update]' compatible=widget '[bundle]' format=verity '[image.rootfs]' filename=root.img >update/manifest.raucm
printf '%s\n' '[system]' compatible=widget bootloader=noop '[keyring]' check-purpose=codesign >system.conf
cat >firmware.its <<'END'
/dts-v1/;
/ {
  description = "widget";
  images {
    firmware {
      data = /incbin/("update/root.img"); type = "firmware"; arch = "arm"; compression = "none";
      signature { algo = "sha256,rsa2048"; key-name-hint = "main"; };
    };
  };
  configurations { default = "only"; only { firmware = "firmware"; }; };
};
END

# Poppler repairs this outline of an empty page, and writes a complete file.
printf '%s\n' %PDF-1.4 '1 0 obj <</Type/Catalog/Pages 2 0 R>> endobj' '2 0 obj <</Type/Pages/Kids[3 0 R]/Count 1>> endobj' \
  '3 0 obj <</Type/Page/Parent 2 0 R/MediaBox[0 0 595 842]>> endobj' 'trailer <</Root 1 0 R>>' >outline.pdf
must pdftocairo -pdf outline.pdf report.pdf
printf 'example.org. 3600 IN %s\n' 'SOA ns.example.net. admin.example.org. 1 3600 600 86400 600' 'NS ns.example.net.' >example.zone

eventually grep -q 'Root Token' vault.log
follow_sections sign/signature-formats.md 'Keys and certificates' RPM 'Helm charts' 'Kernel modules' Authenticode
follow_page "$root/deploy/docs/sign/existing-tools.md"
follow_sections sign/ca.md 'A CA in Vault'

# Debian does not package U-Boot's verifier.
for byte in $(fdtget -t bx firmware.itb /images/firmware/signature value); do printf '%b' "\\x$byte"; done >update/root.img.sig
verifies update/root.img main.pem
stop_command_server
