#!/bin/busybox sh
# shellcheck shell=dash
# The first process of a host of drbd_pair.py. The console is the first serial port, the test gives its
# orders on the second, and the writer acknowledges its records on the third.
/bin/busybox --install -s /usr/bin
export PATH=/usr/sbin:/usr/bin
mount -t proc proc /proc
mount -t sysfs sys /sys
mount -t cgroup2 cgroup2 /sys/fs/cgroup
mount -t devtmpfs dev /dev
ln -s /proc/self/fd /dev/fd
modprobe -a virtio_pci virtio_net crc32c_generic ext4 drbd
stty -F /dev/ttyS1 raw -echo
exec 3< /dev/ttyS1

# The machine is saved here. It has not looked at a disk yet, so it can go on as either node.
echo "VM: waits"
until read -r word number now <&3 && [ "$word" = go ]; do :; done
echo "VM: goes on"
date -s "@$now" > /dev/null
hostname "node$number"
modprobe virtio_blk
cpio -idu < /dev/vdd 2> /dev/null
mount -t ext4 /dev/vdc /var/lib/ha-suite
ip link set lo up
for card in 0 1 2; do
    ip link set "eth$card" address "52:54:00:00:0$number:0$card" up
    ip address add "10.0.$card.$number/24" brd + dev "eth$card"
done

# DRBD tells its story in the kernel's log. The pipe is also open for writing here, so it never ends.
dmesg -n 7
mkfifo /run/log
cat 0<> /run/log &

echo "VM: ready"
# The end of a child makes BusyBox's read lose input. So orders run one after the other, and not in the
# first process, which inherits every orphan.
while read -r word serial order; do
    [ "$word" = run ] || continue
    # The output is collected in a file, because a daemon that the order starts would keep a pipe open.
    (eval "$order") < /dev/null > "/tmp/answer.$serial" 2>&1
    code=$?
    echo "@@BEGIN $serial"
    cat "/tmp/answer.$serial"
    echo "@@END $serial $code"
done <&3 3<&- > /dev/ttyS1 &
wait
