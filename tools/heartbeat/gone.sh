#!/bin/sh
# Commands of Heartbeat that have no counterpart here: each says why, and what is done instead.
name=${0##*/}
case $name in
    hb_setweight | hb_setsite)
        echo "$name: weights and sites counted for a quorum server, which is not supported: every" \
            "node has one vote (directive quorum of ha.cf)." ;;
    ha_propagate)
        echo "$name: 'hactl apply' gives ha.cf, haresources and authkeys to all nodes, which run with" \
            "them at once; 'hactl diff' shows how the files of the nodes differ." ;;
    ResourceManager)
        echo "$name: groups are taken with 'hactl takeover --group KEY', given away with 'hactl standby" \
            "--group KEY', shown by 'hactl status' and 'hactl check --print haresources'." ;;
    mach_down | req_resource)
        echo "$name: part of Heartbeat's internals; ha-suite takes over by itself. By hand:" \
            "hb_takeover, or 'hactl takeover'." ;;
    *)
        echo "$name: a command of Heartbeat that ha-suite does not have." ;;
esac >&2
exit 1
