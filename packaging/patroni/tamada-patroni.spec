Name: tamada-patroni
Version: %{tamada_version}
Release: 1
Summary: Tamada under the names of Patroni
License: Apache-2.0
BuildArch: noarch
Requires(pre): tamada >= %{tamada_version}
Requires: tamada >= %{tamada_version}, diffutils
AutoReqProv: no

%description
This package makes the programs patroni and patronictl, and the unit
patroni.service, run Tamada with Patroni's configuration file.

Installing it replaces a running Patroni without restarting PostgreSQL.
Removing it, or reinstalling Patroni's package, brings Patroni back.

%global __os_install_post %{nil}

%install
cp -Rp %{source_root}/. %{buildroot}

%pre -f %{precheck}

%posttrans
/usr/lib/tamada-patroni/hook configured

%preun
if [ "$1" = 0 ]; then /usr/lib/tamada-patroni/hook removing; fi

%triggerin -- patroni
/usr/lib/tamada-patroni/hook patroni-written

%triggerun -- patroni
/usr/lib/tamada-patroni/hook patroni-leaving

%triggerpostun -- patroni
/usr/lib/tamada-patroni/hook patroni-left "$2"

%files
%defattr(-,root,root)
%config(noreplace) /etc/needrestart/conf.d/tamada-patroni.conf
/usr/lib/tamada-patroni
/usr/share/doc/tamada-patroni
