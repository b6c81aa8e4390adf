#!/bin/busybox sh
# shellcheck shell=dash
# The first process of the arm64 machine. Its two nodes are network namespaces on one bridge.
mkdir -p /busybox
/bin/busybox --install -s /busybox
export PATH=/usr/bin:/bin:/busybox
mount -t proc proc /proc
mount -t sysfs sys /sys
mount -t devtmpfs dev /dev
modprobe -a veth bridge tcp_diag
ip() { /bin/ip "$@"; }  # this shell would prefer its own
ip link add switch up type bridge
ip address add 10.1.1.200/24 dev switch

cat >/etc/ha.d/ha.cf <<'END'
node node1 node2
keepalive 1s
deadtime 15s
initdead 60s
bcast eth0
status_page 0.0.0.0:9694
health all interval=10s timeout=8s tcp 127.0.0.1:9694
END
echo 'node1 web = 10.1.1.100/24/eth0' >/etc/ha.d/haresources
hactl keygen --output /etc/ha.d/authkeys

for n in 1 2; do
    ip netns add node$n
    ip link add port$n up master switch type veth peer name eth0 netns node$n
    ip -n node$n address add 10.1.1.$n/24 broadcast + dev eth0
    ip -n node$n link set eth0 up
    ip -n node$n link set lo up
    nsenter -n/run/netns/node$n /usr/lib/ha-suite/hb-master --node node$n --log stderr \
        --state-dir /var/lib/node$n --run-dir /run/node$n 2>&1 | tee -a /run/log &
done

await_owner() {
    until ip -n "$1" address | grep -q 10.1.1.100/ && timeout 10 wget -qO /dev/null http://10.1.1.100:9694/; do
        sleep 1
    done
    echo "VM: $1 serves on $(uname -m)"
}
await_owner node1
until hactl status --check --run-dir /run/node2; do sleep 2; done
ip link set port1 down
ip netns pids node1 | xargs kill -9
await_owner node2
for pid in $(ip netns pids node2); do
    if grep -q 'Seccomp:.2' "/proc/$pid/status"; then echo "VM: $(cat "/proc/$pid/comm") is filtered"; fi
done
# The kernel logs each call that a filter has refused, with the signal that it sent.
if dmesg | grep 'type=1326.*sig=31'; then echo 'VM: killed'; else echo 'VM: no filter has killed'; fi
wait
