Name: tamada-cli
Version: %{tamada_version}
Release: 1
Summary: Command-line client of Tamada
License: Apache-2.0
Requires: glibc >= %{glibc}, libstdc++, zlib, coreutils
AutoReqProv: no

%description
The command tamada shows and operates Tamada clusters on other machines.

This package cannot run a node. A node needs the package tamada, which
includes the command.

%global __os_install_post %{nil}
%global debug_package %{nil}
%global _build_id_links none
%global _binary_payload w3.zstdio

%install
cp -Rpl %{source_root}/. %{buildroot}

%post
/usr/lib/tamada-cli/libexec/links create

%preun
if [ "$1" = 0 ]; then /usr/lib/tamada-cli/libexec/links remove; fi

%triggerpostun -- tamada
if [ "$1" != 0 ] && [ -x /usr/lib/tamada-cli/libexec/links ]; then /usr/lib/tamada-cli/libexec/links create; fi

%files
%defattr(-,root,root)
/usr/lib/tamada-cli
/usr/share/doc/tamada-cli
%dir /usr/share/bash-completion/completions
%dir /usr/share/zsh/vendor-completions
