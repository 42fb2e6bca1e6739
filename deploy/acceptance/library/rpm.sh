# shellcheck shell=bash
# Builds RPM packages and checks their signatures, with Debian's package rpm. Neither touches the machine's package database.

# make_rpms DIRECTORY COUNT [TEXT]: writes widget-N-1.0-1.noarch.rpm for N from 1. Each holds the text, or the file $PAYLOAD.
# The same arguments give the same bytes.
make_rpms() {
  local top n status=0
  top=$(mktemp -d)
  if [ -n "${PAYLOAD:-}" ]; then cp "$PAYLOAD" "$top/widget"; else echo "${3:-widget}" >"$top/widget"; fi
  {
    printf '%s\n' 'Name: widget' 'Version: 1.0' 'Release: 1' 'Summary: A sample' 'License: Apache-2.0' 'BuildArch: noarch' %description 'A sample.'
    printf '%s\n' %install 'mkdir -p %{buildroot}/opt && mv ../widget %{buildroot}/opt'
    for n in $(seq "$2"); do
      printf '%s\n' "%package $n" 'Summary: A sample' 'AutoReqProv: no' "%description $n" 'A sample.' "%files $n" '%attr(644,root,root) /opt/widget'
    done
  } >"$top/widget.spec"
  mkdir -p "$1"
  SOURCE_DATE_EPOCH=1700000000 rpmbuild -bb --quiet --dbpath "$top/db" -D "_topdir $top" -D "_tmppath $top" -D '_buildhost example.org' \
    -D 'use_source_date_epoch_as_buildtime 1' -D 'clamp_mtime_to_source_date_epoch 1' -D '__os_install_post %{nil}' \
    -D '_binary_payload w1.zstdio' "$top/widget.spec" && mv "$top"/RPMS/noarch/*.rpm "$1" || status=$?
  rm -rf "$top"
  return "$status"
}

# rpm_accepts KEY.asc PACKAGE...: rpm -K with that key alone. By default it would accept an unsigned package.
rpm_accepts() {
  local database status=0
  database=$(mktemp -d)
  rpm --dbpath "$database" --import "$1" && rpm --dbpath "$database" -D '_pkgverify_level all' -K "${@:2}" || status=$?
  rm -rf "$database"
  return "$status"
}
