<?xml version="1.0" encoding="utf-8"?>
<service>
  <short>ha-suite</short>
  <description>Heartbeats between the nodes of ha-suite. The TCP port is used only while a node waits for a new host to join.</description>
  <port protocol="udp" port="694"/>
  <port protocol="tcp" port="694"/>
</service>
