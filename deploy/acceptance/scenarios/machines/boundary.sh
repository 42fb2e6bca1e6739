# shellcheck shell=bash disable=SC2154
# A device that has signed, reshared and unlocked has loaded classes only from the jars and packages of device-boundary.txt.
listed() { sed -n "s/^$1 //p" "$root/deploy/acceptance/device-boundary.txt"; }

# The JVM names all its classes, also those from the class data archive, for which it opens no jar.
must jcmd "$(pid_of amber)" VM.class_hierarchy
sed -n 's/^[| -]*\([a-z][^/ ]*\)\/.*/\1/p' said | sort -u >classes
has classes '\.PartialSigner$' '\.SubShares$' '\.UnlockGroup$' '^akka\.actor\.ActorCell$' '\.DeviceMain$'
none "a device has loaded the start-up of other roles" grep -E '^io\.countersign\..*\.(Main|NodeMain|NodeConfig)$' classes

tr '\0' '\n' <"/proc/$(pid_of amber)/cmdline" | sed -n '/^-cp$/{n;p}' | tr : '\n' >class-path
has class-path unboundid-ldapsdk
while read -r jar; do
  unzip -Z1 "$jar" | sed -n 's/^META-INF.versions.[0-9]*.//; s/\.class$//p' | tr / . | grep -Fxf classes >found || true
  [ ! -s found ] || echo "$(basename "$jar" | sed 's/[-_][0-9].*//') $(head -n 1 found)"
done <class-path >jars
has jars '^signing-device ' '^akka-remote '
listed jar | sed 's/.*/^& /' >allowed
none "a device has loaded classes of jars that are not listed" grep -vf allowed jars

listed package | sed 's/.*/^io.countersign.&\\.[^.]*$/' >allowed
grep '^io\.countersign\.' classes >ours
none "a device has loaded classes of packages that are not listed" grep -vf allowed ours
