# make-rpms fills the build root from the Debian packages, and defines the macros that begin with ha_.
%global __os_install_post %{nil}
%global _build_id_links none
%global _binary_payload w6.xzdio
%global _binary_filedigest_algorithm 8

Name: ha-suite
Version: %{ha_version}
Release: 1
Summary: High availability of addresses and services on a few hosts
# The project has not chosen a licence. The notices of the libraries are in linked-in/.
License: LicenseRef-none-chosen
Requires: dbus, iproute, procps-ng, systemd, /usr/bin/flock, libcurl.so.4()(64bit)
Recommends: ca-certificates, nftables
Suggests: curl, fence-agents-all, kmod, resource-agents
Conflicts: heartbeat
Provides: %{ha_bundled}

%description
Two or more hosts watch each other over the network. When one fails, another
takes over its virtual IP addresses, file systems and services. ha-suite is the
successor to Heartbeat, and reads the same configuration files.

%package witness
Summary: Vote of a third machine for pairs of ha-suite
Requires: systemd
Provides: %{ha_bundled}

%description witness
This small program, on a third machine, hears both nodes of a pair, and gives
its vote to one of them when they lose sight of each other.

%install
cp -a %{ha_work}/ha-suite/. %{ha_work}/ha-suite-witness/. %{buildroot}

%pre
set -- upgrade
%include %{ha_work}/preinst

%post
systemd-sysusers ha-suite.conf || :
systemd-tmpfiles --create ha-suite.conf ha-suite-drbd.conf || :
journalctl --update-catalog || :
if [ "$1" -eq 1 ]; then
    systemctl enable --quiet ha-suite.service || :
fi

%posttrans
set -- configure
%include %{ha_work}/postinst

%preun
if [ "$1" -eq 0 ]; then
    if [ -d /run/systemd/system ]; then
        systemctl stop ha-suite.service || exit 1
        systemctl stop 'ha-suite-hold@*.service' || :
    fi
    /usr/lib/ha-suite/hb-agent --give-back 2>&1 | sed 's/^/ha-suite: /'
    /usr/lib/ha-suite/hb-master --before-removal | sed 's/^/ha-suite: /'
    systemctl disable --quiet ha-suite.service || :
fi

%postun
if [ -d /run/systemd/system ]; then
    systemctl daemon-reload || :
fi

%post witness
if [ "$1" -eq 1 ]; then
    systemctl enable --quiet hb-witness.service || :
fi
if [ -d /run/systemd/system ]; then
    systemctl daemon-reload || :
    systemctl "$([ "$1" -eq 1 ] && echo start || echo try-restart)" hb-witness.service || :
fi

%preun witness
if [ "$1" -eq 0 ]; then
    if [ -d /run/systemd/system ]; then
        systemctl stop hb-witness.service || :
    fi
    systemctl disable --quiet hb-witness.service || :
fi

%files -f %{ha_work}/ha-suite.files
%defattr(-,root,root,-)

%files witness -f %{ha_work}/ha-suite-witness.files
%defattr(-,root,root,-)
