#!/bin/sh
# Starts Heartbeat 3.0.6 on a host of drbd.py, or stops it and gives the suite its place back.
# Heartbeat's own agents need more than BusyBox, so two short scripts mount and add the address.
set -e
agents=/etc/ha.d/resource.d

case $1 in
start)
    cp -a /opt/heartbeat/etc /opt/heartbeat/usr /
    ln -sf /usr/libexec/heartbeat/dopd /usr/libexec/heartbeat/drbd-peer-outdater /usr/lib/heartbeat
    for directory in /run/heartbeat/ccm /run/heartbeat/crm /run/heartbeat/dopd /run/resource-agents \
        /var/lib/heartbeat/cores/root /var/lib/heartbeat/cores/hacluster; do
        mkdir -p $directory
    done
    chown -R hacluster:haclient /run/heartbeat /var/lib/heartbeat
    # dopd runs as hacluster, and DRBD's guide gives it these rights.
    chgrp haclient /lib/drbd/drbdsetup-84 /sbin/drbdsetup /sbin/drbdmeta
    chmod 4750 /lib/drbd/drbdsetup-84 /sbin/drbdsetup /sbin/drbdmeta
    cat > $agents/Filesystem << 'END'
#!/bin/sh
case $4 in
start) mount -t "$3" "$1" "$2" ;;
stop) ! grep -q " $2 " /proc/mounts || umount "$2" ;;
status) if grep -q " $2 " /proc/mounts; then echo running; else echo stopped; exit 3; fi ;;
esac
END
    cat > $agents/IPaddr << 'END'
#!/bin/sh
has() { ip address show dev eth0 | grep -q "inet $1"; }
case $2 in
start) ip address add "$1" dev eth0 ;;
stop) ! has "$1" || ip address del "$1" dev eth0 ;;
status) if has "$1"; then echo running; else echo stopped; exit 3; fi ;;
esac
END
    chmod +x $agents/Filesystem $agents/IPaddr
    syslogd -O /run/log
    /usr/libexec/heartbeat/heartbeat
    ;;
remove)
    /usr/libexec/heartbeat/heartbeat -k
    rm -r $agents/Filesystem $agents/IPaddr /usr/lib/heartbeat/dopd /usr/libexec/heartbeat /usr/share/heartbeat
    ln -sf ../ha-suite/hb-drbd /usr/lib/heartbeat/drbd-peer-outdater
    ;;
esac
