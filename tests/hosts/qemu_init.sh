#!/bin/busybox sh
# shellcheck shell=dash disable=SC2154 # the kernel's command line sets variables
# The first process of every guest.
/bin/busybox --install -s /usr/bin
export PATH=/usr/sbin:/usr/bin
mount -t proc proc /proc
mount -t sysfs sys /sys
mount -t devtmpfs dev /dev
xargs modprobe -a < /etc/modules

if [ -n "$has_root" ]; then
    identify "$name" "$number"
    mount -t ext4 /dev/vda /root
    echo "$name" > /root/etc/hostname
    exec switch_root /root /sbin/init
fi

mount -t cgroup2 cgroup2 /sys/fs/cgroup
ln -s /proc/self/fd /dev/fd
# The suite drops a line that its log does not take at once, and a serial console is slow. The pipe is also open for
# writing here, so it never ends.
mkfifo /run/log
cat 0<> /run/log &
# The end of a child makes BusyBox's read lose input, and the first process inherits every orphan.
orders "$orders_port" &
wait
