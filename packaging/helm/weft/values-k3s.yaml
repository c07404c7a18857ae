# Untested: these values follow k3s's documentation and source.
#
# Start every server with --flannel-backend=none --disable-network-policy. Avoid
# --egress-selector-mode=pod, which expects each pod's address to be in its Node's podCIDR.
# If no server runs an agent, also set network.subnet, by default 10.42.0.0/16.

# Without Flannel, k3s leaves containerd's defaults instead of using /var/lib/rancher.
cni:
  binDir: /opt/cni/bin
  confDir: /etc/cni/net.d
