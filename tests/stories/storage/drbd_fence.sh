#!/bin/sh
# A fence agent for the hosts of test_drbd.py. The test is the power switch, and answers ON or OFF.
while IFS='=' read -r key value; do
    case $key in
    action) action=$value ;;
    plug | port | nodename) node=$value ;;
    esac
done
state=$(echo "$action ${node:-none}" | nc -w 10 10.0.2.9 7790)
[ -n "$state" ] || exit 1
[ "$action" = status ] || exit 0
echo "Status: $state"
[ "$state" = ON ] || exit 2
