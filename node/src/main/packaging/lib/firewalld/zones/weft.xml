<?xml version="1.0" encoding="utf-8"?>
<zone>
  <short>Weft</short>
  <description>Forwards frames within Weft's bridges, which br_netfilter shows to the firewall.</description>
  <interface name="wfb+"/>
  <forward/>
</zone>
