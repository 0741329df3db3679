Name: tamada
Version: %{tamada_version}
Release: 1
Summary: High availability for PostgreSQL
License: Apache-2.0
Requires: glibc >= %{glibc}, libstdc++, openssl, postgresql-server, util-linux, findutils
# Red Hat itself has no packages of etcd and pgBackRest; the PostgreSQL project's repository has.
Recommends: etcd, pgbackrest
Suggests: haproxy, pgbouncer
AutoReqProv: no

%description
One agent runs next to each PostgreSQL server. The agents elect a leader
through etcd, prevent a split brain, and replace a primary that fails.

Tamada reads Patroni's configuration and serves the same REST API.

# The files are finished: nothing is stripped, compressed or compiled.
%global __os_install_post %{nil}
%global debug_package %{nil}
%global _build_id_links none
%global _binary_payload w9.zstdio

%install
cp -Rp %{source_root}/. %{buildroot}

%post
if [ "$1" = 1 ]; then event=installed; else event=upgraded; fi
/usr/lib/tamada/libexec/package-hook $event

%preun
if [ "$1" = 0 ]; then /usr/lib/tamada/libexec/package-hook removing; fi

%postun
if [ -d /run/systemd/system ]; then systemctl daemon-reload || true; fi

%files
%defattr(-,root,root)
%dir /etc/tamada
%config(noreplace) /etc/needrestart/conf.d/tamada.conf
/usr/bin/tamada
/usr/lib/tamada
/usr/lib/systemd/system/tamada.service
/usr/lib/systemd/system/tamada@.service
/usr/lib/systemd/system/tamada-haproxy.service
/usr/lib/systemd/system/tamada-address.socket
/usr/lib/systemd/system/tamada-address@.service
/usr/lib/systemd/system/tamada-clusters.socket
/usr/lib/systemd/system/tamada-clusters@.service
/usr/share/man/man1/tamada.1.gz
/usr/share/bash-completion/completions/tamada
/usr/share/zsh/vendor-completions/_tamada
/usr/share/doc/tamada
