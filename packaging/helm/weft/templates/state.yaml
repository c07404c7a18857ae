# The agents fill this in. It is created here because RBAC cannot limit "create" to one name.
apiVersion: v1
kind: Secret
metadata:
  name: weft-join
  {{- include "weft.metadata" . | nindent 2 }}
  annotations: {helm.sh/resource-policy: keep}
---
# Maps Weft's host IDs to Nodes. The agents fill this in.
apiVersion: v1
kind: ConfigMap
metadata:
  name: weft-nodes
  {{- include "weft.metadata" . | nindent 2 }}
  annotations: {helm.sh/resource-policy: keep}
