<?xml version="1.0" encoding="utf-8"?>
<service>
  <short>ha-suite witness</short>
  <description>The nodes of ha-suite ask this host for its vote.</description>
  <port protocol="udp" port="9694"/>
</service>
