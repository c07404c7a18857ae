image:
  repository: weft-kubernetes
  # Default: the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
imagePullSecrets: []

# The pod network. It is created once; its subnets cannot change.
network:
  name: kubernetes
  # Must equal kube-proxy's clusterCIDR, if that is set.
  subnet: 10.244.0.0/16
  # Set it for dual stack.
  subnet6: ""
  # Prefix length of the address blocks that nodes lease. 0: Weft's default.
  hostBlock: 0

# The container runtime's directories on each node.
cni:
  binDir: /opt/cni/bin
  confDir: /etc/cni/net.d

# Default: the Service "kubernetes", which needs kube-proxy.
apiServer:
  host: ""
  port: 6443

# The agents' weft.yaml, without name, cluster, advertise, dataDir and socket.
config:
  admin:
    port: 7941
  docker:
    enabled: false

env: []
podAnnotations: {}
resources:
  requests:
    cpu: 50m
    memory: 256Mi
nodeSelector:
  kubernetes.io/os: linux
tolerations:
  - operator: Exists
priorityClassName: system-node-critical
