#!/usr/bin/env bash
# Follows docs/sign/repositories.md with the lists that `up --formats apt,dnf` writes. reprepro, aptly and apt-ftparchive each make a suite, and createrepo_c a dnf repository.
# Two people approve with their own builds, and apt and dnf install into private roots. In a second release they hold only the package that has changed.
# shellcheck source=deploy/acceptance/scenarios/library.sh
. "$(dirname "$0")/../scenarios/library.sh"

approvers='ada alan' suites=(reprepro aptly ftparchive) site=http://$(free_address)
people=$COUNTERSIGN_HOME/people/local

# --- Builds. The same arguments give the same bytes.

# make_deb FILE NAME VERSION [TEXT]
make_deb() (
  umask 022
  rm -rf package
  mkdir -p package/{DEBIAN,opt} "${1%/*}"
  printf '%s\n' "Package: $2" "Version: $3" 'Architecture: amd64' 'Section: misc' 'Priority: optional' 'Maintainer: Example <a@example.org>' 'Description: A sample' >package/DEBIAN/control
  echo "${4:-$3}" >"package/opt/$2"
  SOURCE_DATE_EPOCH=1700000000 must dpkg-deb --root-owner-group --build package "$1"
)
# make_rpm DIRECTORY NAME VERSION [TEXT]
make_rpm() {
  printf '%s\n' "Name: $2" "Version: $3" 'Release: 1' 'Summary: A sample' 'License: MIT' 'BuildArch: noarch' %description 'A sample.' \
    %install "mkdir -p %{buildroot}/opt && echo ${4:-$3} >%{buildroot}/opt/$2" %files "%attr(644,root,root) /opt/$2" >sample.spec
  SOURCE_DATE_EPOCH=1700000000 must rpmbuild -bb --dbpath "$PWD/rpmbuild/db" -D "_topdir $PWD/rpmbuild" -D "_tmppath $PWD/rpmbuild" -D "_rpmdir $PWD/$1" \
    -D '_buildhost example.org' -D 'use_source_date_epoch_as_buildtime 1' -D 'clamp_mtime_to_source_date_epoch 1' sample.spec
}
# pooled DIRECTORY NAME VERSION: where the three tools put a package.
pooled() { echo "$1/apt/pool/main/${2:0:1}/$2/$2_$3_amd64.deb"; }

# Each by_TOOL indexes the packages in debs as a suite of the directory $1/apt.
by_reprepro() {
  mkdir -p tool/conf
  printf '%s\n' 'Codename: reprepro' 'Components: main' 'Architectures: amd64' 'ValidFor: 7d' >tool/conf/distributions
  must reprepro --basedir tool --outdir "$PWD/$1/apt" includedeb reprepro debs/*.deb
}
by_aptly() {
  echo "{\"rootDir\": \"$PWD/tool\"}" >aptly.conf
  must aptly -config=aptly.conf repo create sample
  must aptly -config=aptly.conf repo add sample debs
  must aptly -config=aptly.conf publish repo -skip-signing -distribution=aptly sample
  cp -rT tool/public "$1/apt"
}
by_ftparchive() {
  local file name version
  for file in debs/*.deb; do
    IFS=_ read -r name version _ <<<"${file#debs/}"
    install -D "$file" "$(pooled "$1" "$name" "$version")"
  done
  mkdir -p "$1/apt/dists/ftparchive/main/binary-amd64"
  env -C "$1/apt" apt-ftparchive packages pool/main/f >"$(packages_of "$1")"
  write_release "$1"
}
packages_of() { echo "$1/apt/dists/ftparchive/main/binary-amd64/Packages"; }
# write_release DIRECTORY [SECONDS_OF_VALIDITY]: of apt-ftparchive's suite. It keeps a Packages.gz that exists.
write_release() {
  local suite=$1/apt/dists/ftparchive
  [ -e "$(packages_of "$1").gz" ] || gzip --keep --no-name "$(packages_of "$1")"
  rm -f "$suite/Release"
  apt-ftparchive -o APT::FTPArchive::Release::Codename=ftparchive -o "APT::FTPArchive::Release::ValidTime=${2:-604800}" release "$suite" >Release
  mv Release "$suite"
}
# build_apt DIRECTORY VERSION SUITE...: each suite has SUITE-app in that version, and SUITE-lib, which never changes.
build_apt() {
  local suite
  rm -rf "$1"
  mkdir -p "$1/apt"
  for suite in "${@:3}"; do
    rm -rf debs tool
    make_deb "debs/$suite-app_$2_amd64.deb" "$suite-app" "$2"
    make_deb "debs/$suite-lib_1.0_amd64.deb" "$suite-lib" 1.0
    "by_$suite" "$1"
  done
}

# --- Signing

# approve_as NAME [OPTION...]: the directory of that name has the person's copies.
approve_as() { cs approve "$id" --document "$1" --full --yes --card "$people/$1.card" --pin-file "$people/$1.pin" "${@:2}"; }
# sign_round LIST [OPTION...]: both people approve the request $id, with those options. The last sheet stays in the file 'sheet'.
sign_round() {
  local name
  for name in $approvers; do must approve_as "$name" "${@:2}"; done
  mv said sheet
  must cs sign --list "$1" --wait "$limit"
}
# Indexes what the first round has signed, as the set-up's workflow does, and asks for the second.
ask_for_indexes() {
  local name
  must createrepo_c --no-database --general-compress-type=gz signed
  cp -r dist/apt signed
  (cd signed && find . ! -path './apt/*' -type f -printf '%P\0' | LC_ALL=C sort -z | xargs -0 sha256sum --) >SHA256SUMS
  mv SHA256SUMS signed
  id=$(ask sign --list indexes.conf)
  for name in $approvers; do cp -r signed "$name"; done
}
publish() {
  says 0 'is whole' cs verify --list signing.conf --ring ring.connection --require compared=2
  none 'a package has a signature beside it' find signed -name '*.deb.asc' -o -name '*.rpm.asc'
  rm -rf "$work/site"/*
  mv signed/* "$work/site"
}

# --- Clients

apt_get() { APT_CONFIG=$work/apt/apt.conf apt-get --yes "$@"; }
dnf_in_root() { dnf --assumeyes --config "$work/dnf.conf" --installroot "$work/dnf" --releasever 1 --refresh "$@"; }
prepare_clients() {
  local suite
  mkdir -p "$work"/{site,apt/{etc/apt/{apt.conf,preferences,sources.list}.d,var/{lib/{apt/lists,dpkg},cache/apt/archives,log/apt}}}
  touch "$work/apt/var/lib/dpkg/status"
  for suite in "${suites[@]}"; do echo "deb [signed-by=$PWD/keys/packages.asc] $site/apt $suite main"; done >"$work/apt/etc/apt/sources.list"
  cat >"$work/apt/apt.conf" <<END
Dir "$work/apt";
APT { Architecture "amd64"; Architectures { "amd64"; }; Sandbox::User "$(id -un)"; Update::Error-Mode "any"; };
DPkg::Options { "--root=$work/apt"; "--log=$work/dpkg.log"; "--force-architecture"; };
END
  printf '%s\n' '[main]' reposdir=/nonexistent '[sample]' name=Sample "baseurl=$site" gpgcheck=1 repo_gpgcheck=1 "gpgkey=file://$PWD/keys/packages.asc" >"$work/dnf.conf"
  python3 -m http.server --bind 127.0.0.1 --directory "$work/site" "${site##*:}" >"$work/site.log" 2>&1 3>&- &
  eventually curl -sSf "$site"
}
# clients_install VERSION
clients_install() {
  local file
  # Two releases within a second would look the same to apt.
  rm -rf "$work"/apt/var/lib/apt/lists/*
  must apt_get update
  must apt_get install "${suites[@]/%/-app}" "${suites[@]/%/-lib}"
  must dnf_in_root install --best app lib
  for file in "$work"/apt/opt/{reprepro,aptly,ftparchive}-app "$work/dnf/opt/app"; do has "$file" "^$1\$"; done
}

# --- Steps

make_ring() {
  must cs up --one-process --bits 2048 --heartbeat-sources 0 --wait 600 --formats apt,dnf
  must test_program agent.internal.CheapCards "$people"/{ada,alan}
  grep -v 'as = rpm' signing.conf >apt.conf
}

# Nobody can approve an index that has expired, so this one is signed now, and expires while the next steps run.
sign_short_lived_index() {
  local name
  build_apt dist 1.0 ftparchive
  write_release dist 120
  expiry=$((EPOCHSECONDS + 120))
  for name in $approvers; do cp -r dist "$name"; done
  id=$(ask sign --list apt.conf)
  sign_round apt.conf
  cp -r dist/apt signed
  mv signed expired
}

first_release() {
  local name suite
  for name in dist $approvers; do
    build_apt "$name" 1.0 "${suites[@]}"
    make_rpm "$name" app 1.0
    make_rpm "$name" lib 1.0
    sleep 1 # Each Release gets another date.
  done
  id=$(ask sign --list signing.conf)
  sign_round signing.conf
  ask_for_indexes
  make_rpm ada app 1.0 other
  says 6 app-1.0-1.noarch.rpm approve_as ada
  make_rpm ada app 1.0
  sign_round indexes.conf
  publish
  gpg --dearmor <keys/packages.asc >packages.gpg
  for suite in "${suites[@]}"; do must gpgv --keyring ./packages.gpg "$work/site/apt/dists/$suite"/Release{.gpg,}; done
  clients_install 1.0
}

# hold_only_changes NAME SUITE...: the person takes the requester's indexes, and builds only the new packages.
hold_only_changes() {
  local suite
  rm -rf "$1"
  mkdir -p "$1/apt"
  cp -r dist/apt/dists "$1/apt"
  for suite in "${@:2}"; do make_deb "$(pooled "$1" "$suite-app" 1.1)" "$suite-app" 1.1; done
}
# refused FILE [OPTION...]: Ada cannot approve apt-ftparchive's suite in dist, and is told the file.
refused() {
  id=$(ask sign --list apt.conf)
  says 6 '' approve_as ada "${@:2}"
  sed -n '/^countersign: /,$p' said | tee refusal
  has refusal "$1"
  must cs request cancel "$id"
}
# forge SED_SCRIPT: the requester edits Packages, and makes a Release that fits.
forge() {
  build_apt dist 1.1 ftparchive
  sed -i "$1" "$(packages_of dist)"
  rm "$(packages_of dist).gz"
  write_release dist
  hold_only_changes ada ftparchive
}
forgeries_are_refused() {
  local package=ftparchive-app_1.1_amd64.deb
  forge ''
  make_deb "$(pooled ada ftparchive-app 1.1)" ftparchive-app 1.1 other
  refused "$package differs" --published "$site"

  forge '/^Package: ftparchive-app$/a Depends: back-door'
  refused "$package" --published "$site"
  has refusal Depends

  sed -i /^Depends:/d "$(packages_of dist)"
  write_release dist
  hold_only_changes ada ftparchive
  refused Packages.gz --published "$site"

  # The file is there, and has the right hash.
  make_deb "outside/$package" ftparchive-app 1.1
  forge "s|^Filename: .*/$package|Filename: ../../outside/$package|"
  refused "\.\./outside/$package" --published "$site"

  forge ''
  ((EPOCHSECONDS > expiry)) || sleep $((expiry + 1 - EPOCHSECONDS))
  cp -r expired "$work/site"
  refused 'published .*dists/ftparchive/Release expired' --published "$site/expired"
}

second_release() {
  local name suite
  build_apt dist 1.1 "${suites[@]}"
  make_rpm dist app 1.1
  for name in $approvers; do
    hold_only_changes "$name" "${suites[@]}"
    make_rpm "$name" app 1.1
  done
  id=$(ask sign --list signing.conf)
  says 6 -lib_1.0_amd64.deb approve_as ada
  sign_round signing.conf --published "$site"
  for suite in "${suites[@]}"; do has sheet "upgraded *$suite-app 1.0 -> 1.1"; done

  cp "$work"/site/noarch/lib-*.rpm signed/noarch
  ask_for_indexes
  for name in $approvers; do rm -r "$name"/signed/{apt,noarch/lib-*.rpm}; done
  sign_round indexes.conf --published "$site"
  has sheet 'upgraded *app 1.0-1 -> 1.1-1'
  publish
  clients_install 1.1
}

mkdir "$work"/{step,gnupg}
cd "$work/step"
export GNUPGHOME=$work/gnupg
for part in make_ring sign_short_lived_index prepare_clients first_release forgeries_are_refused second_release; do
  $part
  say "ok: $part, at $SECONDS s"
done
jobs -pr | xargs -r kill
stop_command_server
