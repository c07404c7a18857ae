{{- if and (or (.Values.nodeCondition).enabled (.Values.admins).nodeLabel) (semverCompare ">=1.30-0" .Capabilities.KubeVersion.Version) -}}
# RBAC cannot limit "patch nodes/status", which also covers every Node's labels and addresses.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: weft
  labels: { {{- include "weft.labels" . -}} }
spec:
  matchConstraints:
    resourceRules:
      - {apiGroups: [""], apiVersions: [v1], operations: [UPDATE], resources: [nodes/status]}
  matchConditions:
    - name: agent
      expression: >-
        request.userInfo.username in ['weft', 'weft-worker'].map(name, 'system:serviceaccount:{{ .Release.Namespace }}:' + name)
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
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: weft
  labels: { {{- include "weft.labels" . -}} }
spec:
  policyName: weft
  validationActions: [Deny]
{{- end }}
