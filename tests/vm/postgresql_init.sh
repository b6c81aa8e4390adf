#!/bin/busybox sh
# shellcheck shell=dash
# The first process of a host of postgresql_vm.py. Its disk is /var, with the database and the state
# of the suite; everything else is in memory.
/bin/busybox --install -s /bin
export PATH=/bin:/suite
mount -t proc proc /proc
mount -t sysfs sys /sys
mount -t cgroup2 cgroup2 /sys/fs/cgroup
mount -t devtmpfs dev /dev
mkdir -p /dev/shm /run/postgresql /tmp /var
chmod 1777 /dev/shm /run/postgresql /tmp
for module in virtio_pci virtio_net virtio_blk crc32c_generic ext4; do modprobe $module; done

# The kernel writes nothing back by itself, so a missing fsync shows in every run.
echo 0 > /proc/sys/vm/dirty_writeback_centisecs
echo 80 > /proc/sys/vm/dirty_ratio
echo 70 > /proc/sys/vm/dirty_background_ratio
mount -t ext4 -o commit=3600,noauto_da_alloc /dev/vda /var
ln -sfn /run /var/run

number=$(sed 's/.*node=node\([0-9]\).*/\1/' /proc/cmdline)
hostname "node$number"
# The database was made outside, where postgres may have the number that hacluster has here.
sed -i s/101/64000/g /etc/passwd /etc/group
echo "postgres:x:$(stat -c %u:%g /var/lib/postgresql)::/var/lib/postgresql:/bin/sh" >> /etc/passwd
ip link set lo up
ip address add "10.0.0.$number/24" broadcast 10.0.0.255 dev eth0
ip link set eth0 up

# The log is copied line by line, so that an answer to the test never lands within one of its lines.
mkfifo /run/log
while read -r line; do echo "$line"; done < /run/log &
hb-master --config-dir /etc/ha.d --state-dir /var/lib/ha-suite --run-dir /run/ha-suite \
    --libexec-dir /suite --log stderr 2> /run/log &

stty -echo
echo "VM: ready"
while read -r order; do echo "VM: answer $(eval "$order" 2> /dev/null | tr -d ' \n')"; done
