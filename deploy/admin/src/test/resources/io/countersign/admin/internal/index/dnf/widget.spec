# widget.rpm was built from this with rpmbuild 4.18, and the XML files from that with createrepo_c 0.17.3.
Name: widget
Epoch: 2
Version: 1.0~rc1
Release: 3
Summary: A widget & more
License: MIT
Vendor: Example
URL: https://example.org/
BuildArch: noarch
Provides: gadget = 1:2.0-1, thing, zero = 0:1
Requires: base >= 1.0, thing, gadget = 1:2.0-1, /usr/bin/widget, /usr/share/widget/data, (a or b)
Requires: libc.so.6()(64bit), libc.so.6(GLIBC_2.4)(64bit), libc.so.6(GLIBC_2.34)(64bit), libc.so.6(GLIBC_ABI_DT_RELR)(64bit)
Requires(pre): setup
Requires(post): setup
Requires(preun): base >= 1.0
Requires(posttrans): late
Requires(pretrans): early
Conflicts: rival < 2
Obsoletes: old-widget <= 0.9-1
Recommends: friend
Suggests: hint > 1
Supplements: (x and y)
Enhances: host
%description
Two
  lines, café.
%install
mkdir -p %{buildroot}
cd %{buildroot}; mkdir -p usr/bin usr/share/widget etc
touch usr/bin/widget usr/share/widget/data usr/share/widget/café etc/widget.conf
%files
/usr/bin/widget
/usr/share/widget
%ghost /etc/widget.conf
%changelog
* Mon Jan 01 2024 A <a@example.org> - 1.0-1
- First
