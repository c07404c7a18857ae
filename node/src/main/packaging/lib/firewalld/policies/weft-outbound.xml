<?xml version="1.0" encoding="utf-8"?>
<policy target="ACCEPT" priority="1000">
  <short>Weft outbound</short>
  <description>Leaves traffic that is routed from endpoints to the nftables table weft-access. Policies of the default priority come first.</description>
  <ingress-zone name="weft"/>
  <egress-zone name="ANY"/>
</policy>
