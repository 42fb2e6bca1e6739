# shellcheck shell=bash disable=SC2154 # lib.sh sets the variables.
# A Windows machine for the client archive: conda-forge's JDK for Windows under Debian's Wine, which .ci/install --all installs.
export WINEPREFIX=$work/wine WINEDEBUG=-all WINEDLLOVERRIDES='mscoree,mshtml,winemenubuilder.exe='
drive=$WINEPREFIX/drive_c
# shellcheck disable=SC2034 # For the check.
profile=$drive/users/$(id -un)

# Wine's services would keep a pipe open, so a caller sends the output to a file.
in_wine() { TMPDIR=$work wine "$@" </dev/null 3>&-; }
# The server ends the programs of its own prefix, and then itself.
undo() { TMPDIR=$work wineserver --kill || true; }

start_wine() {
  local jdk=$root/target/windows-25/Library/lib/jvm
  [ -f "$jdk/bin/java.exe" ] || fail "there is no JDK 25 for Windows in $jdk: run '.ci/install --all', or put one there"
  mkdir "$WINEPREFIX"
  TMPDIR=$work wineserver --persistent </dev/null >"$work/wineserver.log" 2>&1 3>&-
  must in_wine wineboot --init
  must in_wine winecfg -v win10
  ln -s "$jdk" "$drive/jdk"
  # Wine 8 lacks ProcessPrng, without which Conscrypt ends the process.
  printf 'LIBRARY bcryptprimitives.dll\nEXPORTS\nProcessPrng = advapi32.SystemFunction036\n' >"$work/random.def"
  must ld -m i386pep --shared -e 0 -o "$drive/windows/system32/bcryptprimitives.dll" "$work/random.def"
  unzip -q "$root"/deploy/target/countersign-client-*.zip -d "$drive"
  mv "$drive"/countersign-client-* "$drive/My Tools"
  # Without this drive, nothing can depend on a path of Linux.
  rm "$WINEPREFIX/dosdevices/z:"
}

# windows ARGUMENT...: runs a command with the launcher for Windows. The current directory must be on the drive.
windows() (
  unset COUNTERSIGN_HOME
  JAVA_HOME='C:\jdk' COUNTERSIGN_JAVA_OPTS=-XX:TieredStopAtLevel=1 in_wine 'C:\My Tools\bin\countersign.cmd' "$@"
)
