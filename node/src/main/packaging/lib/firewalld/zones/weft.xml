<?xml version="1.0" encoding="utf-8"?>
<zone>
  <short>Weft</short>
  <description>Weft's bridges, whose frames br_netfilter shows to the firewall, and its gateway links.</description>
  <interface name="wfb+"/>
  <interface name="wfg+"/>
  <forward/>
</zone>
