#!/bin/sh
# The service of drbd.py. It appends records to a file, and tells the test of each one after fsync.
# Like a database it ends only when its last write has returned, and its stop waits for that.
runs() { [ -s /run/writer ] && kill -0 "$(cat /run/writer)" 2> /dev/null; }

write() {
    trap exit TERM
    read -r run < /proc/sys/kernel/random/uuid
    count=0
    while :; do
        count=$((count + 1))
        echo "${run%%-*}-$count" >> records && sync records . && echo "ACK ${run%%-*}-$count" > /dev/ttyS2
        sleep 0.5
    done
}

case $1 in
start)
    runs && exit 0
    grep -q ' /srv/files ' /proc/mounts && cd /srv/files || exit 1
    write < /dev/null > /dev/null 2>&1 &
    echo $! > /run/writer
    ;;
stop)
    ! runs || kill "$(cat /run/writer)"
    while runs; do sleep 0.5; done
    rm -f /run/writer
    ;;
status)
    runs || { echo stopped; exit 3; }
    echo running
    ;;
esac
