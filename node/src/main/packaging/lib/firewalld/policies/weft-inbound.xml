<?xml version="1.0" encoding="utf-8"?>
<!-- firewalld 2 misplaces later rules if two policies for one pair of zones have the same priority. -->
<policy target="ACCEPT" priority="1001">
  <short>Weft inbound</short>
  <description>Leaves traffic that is routed to endpoints to the nftables table weft-access. Policies of the default priority come first.</description>
  <ingress-zone name="ANY"/>
  <egress-zone name="weft"/>
</policy>
