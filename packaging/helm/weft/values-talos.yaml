# Untested: these values follow Talos's documentation and source.
#
# Set cluster.network.cni.name to "none" in the machine configuration, and keep kube-proxy.
# Install into kube-system: Pod Security admission rejects privileged pods elsewhere.

# KubePrism, each node's load balancer for the API servers.
apiServer:
  host: localhost
  port: 7445
