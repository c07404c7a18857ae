---
# Source: weft/templates/rbac.yaml
apiVersion: v1
kind: ServiceAccount
metadata:
  name: weft
  namespace: "kube-system"
  labels: {app.kubernetes.io/name: weft}
---
# Source: weft/templates/workers.yaml
apiVersion: v1
kind: ServiceAccount
metadata:
  name: weft-worker
  namespace: "kube-system"
  labels: {app.kubernetes.io/name: weft}
---
# Source: weft/templates/state.yaml
# The agents fill this in. It is created here because RBAC cannot limit "create" to one name.
apiVersion: v1
kind: Secret
metadata:
  name: weft-join
  namespace: "kube-system"
  labels: {app.kubernetes.io/name: weft}
  annotations: {helm.sh/resource-policy: keep}
---
# Source: weft/templates/workers.yaml
# The admin nodes fill this in.
apiVersion: v1
kind: Secret
metadata:
  name: weft-join-worker
  namespace: "kube-system"
  labels: {app.kubernetes.io/name: weft}
---
# Source: weft/templates/config.yaml
apiVersion: v1
kind: ConfigMap
metadata:
  name: weft-config
  namespace: "kube-system"
  labels: {app.kubernetes.io/name: weft}
data:
  weft.yaml: |
    admin:
      port: 7941
    docker:
      enabled: false

---
# Source: weft/templates/state.yaml
# Maps Weft's host IDs to Nodes. The agents fill this in.
apiVersion: v1
kind: ConfigMap
metadata:
  name: weft-nodes
  namespace: "kube-system"
  labels: {app.kubernetes.io/name: weft}
  annotations: {helm.sh/resource-policy: keep}

---
# Source: weft/templates/rbac.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: weft
  labels: {app.kubernetes.io/name: weft}
rules:
  - apiGroups: [""]
    resources: [namespaces, nodes, pods]
    verbs: [get, list, watch]
  - apiGroups: [""]
    resources: [nodes/status]
    verbs: [patch]
  - apiGroups: [networking.k8s.io]
    resources: [networkpolicies]
    verbs: [list, watch]
  - apiGroups: [""]
    resources: [events]
    verbs: [create]
---
# Source: weft/templates/workers.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: weft-worker
  labels: {app.kubernetes.io/name: weft}
rules:
  - apiGroups: [""]
    resources: [namespaces, nodes, pods]
    verbs: [get, list, watch]
  # Limited by the admission policy.
  - apiGroups: [""]
    resources: [nodes/status]
    verbs: [patch]
  - apiGroups: [networking.k8s.io]
    resources: [networkpolicies]
    verbs: [list, watch]
  - apiGroups: [""]
    resources: [events]
    verbs: [create]
---
# Source: weft/templates/rbac.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: weft
  labels: {app.kubernetes.io/name: weft}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: weft}
subjects:
  - {kind: ServiceAccount, name: weft, namespace: "kube-system"}
---
# Source: weft/templates/workers.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: weft-worker
  labels: {app.kubernetes.io/name: weft}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: weft-worker}
subjects:
  - {kind: ServiceAccount, name: weft-worker, namespace: "kube-system"}
---
# Source: weft/templates/rbac.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: weft
  namespace: "kube-system"
  labels: {app.kubernetes.io/name: weft}
rules:
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [weft-join, weft-join-worker]
    verbs: [get, list, watch, update]
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [weft-nodes]
    verbs: [get, patch]
---
# Source: weft/templates/workers.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: weft-worker
  namespace: "kube-system"
  labels: {app.kubernetes.io/name: weft}
rules:
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [weft-join-worker]
    verbs: [get, list, watch]
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [weft-nodes]
    verbs: [get]
---
# Source: weft/templates/rbac.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: weft
  namespace: "kube-system"
  labels: {app.kubernetes.io/name: weft}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: weft}
subjects:
  - {kind: ServiceAccount, name: weft, namespace: "kube-system"}

---
# Source: weft/templates/workers.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: weft-worker
  namespace: "kube-system"
  labels: {app.kubernetes.io/name: weft}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: weft-worker}
subjects:
  - {kind: ServiceAccount, name: weft-worker, namespace: "kube-system"}

---
# Source: weft/templates/admins.yaml
# Lends the admins' service account to the agent of each labelled node.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: weft-admin
  namespace: "kube-system"
  labels: {app.kubernetes.io/name: weft}
spec:
  selector:
    matchLabels: {app.kubernetes.io/name: weft-admin}
  minReadySeconds: 5
  template:
    metadata:
      labels: {app.kubernetes.io/name: weft-admin}
    spec:
      serviceAccountName: weft
      priorityClassName: "system-node-critical"
      hostNetwork: true
      enableServiceLinks: false
      terminationGracePeriodSeconds: 1
      nodeSelector: {"kubernetes.io/os":"linux"}
      affinity:
        nodeAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            nodeSelectorTerms:
              - matchExpressions: [{key: "node-role.kubernetes.io/control-plane", operator: Exists}]
      tolerations: [{"operator":"Exists"}]
      containers:
        - name: token
          image: "weft-kubernetes:0.8.0"
          imagePullPolicy: IfNotPresent
          command:
            - sh
            - -ec
            - |
              umask 077
              from=/var/run/secrets/kubernetes.io/serviceaccount/token to=/run/weft/kubernetes-admin
              while :; do
                cmp -s $from $to || { cat $from >$to.new && mv $to.new $to; }
                sleep 5
              done
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
            # SELinux keeps ordinary containers from the node's files.
            seLinuxOptions: {type: spc_t}
          resources: {requests: {cpu: 1m, memory: 8Mi}}
          volumeMounts:
            - {name: socket, mountPath: /run/weft}
      volumes:
        - {name: socket, hostPath: {path: /run/weft, type: DirectoryOrCreate}}

---
# Source: weft/templates/daemonset.yaml
# One DaemonSet for admins and workers, so that every change rolls node by node.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: weft
  namespace: "kube-system"
  labels: {app.kubernetes.io/name: weft}
spec:
  selector:
    matchLabels: {app.kubernetes.io/name: weft}
  # One node at a time keeps the registry's quorum.
  updateStrategy:
    rollingUpdate: {maxUnavailable: 1}
  minReadySeconds: 5
  template:
    metadata:
      labels: {app.kubernetes.io/name: weft}
      annotations:
        checksum/config: 490c4fc32ee9cfb062931ad8b7fd00664427ec04d18fb1adbc188baa78b7e7c5
    spec:
      serviceAccountName: weft-worker
      priorityClassName: "system-node-critical"
      hostNetwork: true
      # The encryptor outlives the pod, and the next agent adopts it.
      hostPID: true
      # A Service named weft-* would otherwise set WEFT_* variables.
      enableServiceLinks: false
      nodeSelector: {"kubernetes.io/os":"linux"}
      tolerations: [{"operator":"Exists"}]
      containers:
        - name: weft
          image: "weft-kubernetes:0.8.0"
          imagePullPolicy: IfNotPresent
          args:
            - kubernetes
            - --config=/etc/weft/weft.yaml
            - --node=$(NODE_NAME)
            - --network=kubernetes
            - --admin-label=node-role.kubernetes.io/control-plane
            - --node-condition
          env:
            - name: NODE_NAME
              valueFrom: {fieldRef: {fieldPath: spec.nodeName}}
            - name: WEFT_ADVERTISE
              valueFrom: {fieldRef: {fieldPath: status.hostIP}}
          securityContext: {privileged: true}
          resources: {"requests":{"cpu":"100m","memory":"384Mi"}}
          # A rollout waits for this: the node can start pods, and has reached a quorum.
          startupProbe:
            exec: {command: [test, -e, /tmp/weft-started]}
            periodSeconds: 3
            timeoutSeconds: 3
            failureThreshold: 100000
          # Not /readyz: without a quorum it fails everywhere, and a rollout replaces all unready pods at once.
          readinessProbe:
            httpGet: {host: 127.0.0.1, port: 7941, path: /healthz}
            timeoutSeconds: 3
          volumeMounts:
            - {name: config, mountPath: /etc/weft, readOnly: true}
            - {name: data, mountPath: /var/lib/weft}
            - {name: socket, mountPath: /run/weft}
            - {name: netns, mountPath: /run/netns, mountPropagation: HostToContainer}
            - {name: xtables-lock, mountPath: /run/xtables.lock}
            - {name: cni-bin, mountPath: /host/opt/cni/bin}
            - {name: cni-conf, mountPath: /host/etc/cni/net.d}
            - {name: cgroup, mountPath: /host/sys/fs/cgroup}
      volumes:
        - {name: config, configMap: {name: weft-config}}
        - {name: data, hostPath: {path: /var/lib/weft, type: DirectoryOrCreate}}
        - {name: socket, hostPath: {path: /run/weft, type: DirectoryOrCreate}}
        # Runtimes use this path, which on Talos is not always /run/netns.
        - {name: netns, hostPath: {path: /var/run/netns, type: DirectoryOrCreate}}
        - {name: xtables-lock, hostPath: {path: /run/xtables.lock, type: FileOrCreate}}
        - {name: cni-bin, hostPath: {path: "/opt/cni/bin", type: DirectoryOrCreate}}
        - {name: cni-conf, hostPath: {path: "/etc/cni/net.d", type: DirectoryOrCreate}}
        - {name: cgroup, hostPath: {path: /sys/fs/cgroup, type: Directory}}

---
# Source: weft/templates/admission.yaml
# RBAC cannot limit "patch nodes/status", which also covers every Node's labels and addresses.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: weft
  labels: {app.kubernetes.io/name: weft}
spec:
  matchConstraints:
    resourceRules:
      - {apiGroups: [""], apiVersions: [v1], operations: [UPDATE], resources: [nodes/status]}
  matchConditions:
    - name: agent
      expression: >-
        request.userInfo.username in ['weft', 'weft-worker'].map(name, 'system:serviceaccount:kube-system:' + name)
  validations:
    - message: Weft may change only its own Node
      expression: >-
        request.userInfo.?extra[?'authentication.kubernetes.io/node-name'].orValue([]) == [object.metadata.name]
    - message: Weft may change only the NetworkUnavailable condition and its own annotation
      expression: >-
        [[dyn(object), dyn(oldObject)], [dyn(oldObject), dyn(object)]].all(pair,
          ['metadata', 'status'].all(part, pair[0][part].all(key,
            key in ['managedFields', 'annotations', 'conditions'] || key in pair[1][part] && pair[0][part][key] == pair[1][part][key])) &&
          pair[0].metadata.?annotations.orValue({}).all(key, key == 'weft.kubernetes/host' ||
            key in pair[1].metadata.?annotations.orValue({}) && pair[0].metadata.annotations[key] == pair[1].metadata.annotations[key]) &&
          pair[0].status.?conditions.orValue([]).all(c, c.type == 'NetworkUnavailable' || c in pair[1].status.conditions))
---
# Source: weft/templates/admission.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: weft
  labels: {app.kubernetes.io/name: weft}
spec:
  policyName: weft
  validationActions: [Deny]
