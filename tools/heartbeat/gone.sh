#!/bin/sh
# Commands of Heartbeat that have no counterpart here: each says why, and what is done instead.
name=${0##*/}
case $name in
    hb_setweight | hb_setsite)
        echo "$name: ha-suite does not support node weights or sites, which Heartbeat's quorum" \
            "server used. Every node has one vote; see the 'quorum' directive in ha.cf." ;;
    ha_propagate)
        echo "$name: use 'hactl apply' instead. It copies ha.cf, haresources and authkeys to all" \
            "nodes and puts them into effect. To compare the nodes' files, run 'hactl diff'." ;;
    ResourceManager)
        echo "$name: use hactl instead. To move a group to this node, run 'hactl takeover GROUP'." \
            "To move a group away, run 'hactl standby GROUP'. To list the groups, run" \
            "'hactl status' or 'hactl check --print haresources'." ;;
    mach_down | req_resource)
        echo "$name: this was an internal script of Heartbeat. ha-suite does not need it for a" \
            "failover. To take over groups manually, run hb_takeover or 'hactl takeover'." ;;
    *)
        echo "$name: ha-suite does not provide this Heartbeat command." ;;
esac >&2
exit 1
