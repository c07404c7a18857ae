{{- range list "name" "cluster" "advertise" "dataDir" "socket" }}
{{- if hasKey $.Values.config . }}
{{- fail (printf "config.%s is set automatically on Kubernetes: remove it" .) }}
{{- end }}
{{- end -}}
apiVersion: v1
kind: ConfigMap
metadata:
  name: weft-config
  {{- include "weft.metadata" . | nindent 2 }}
data:
  weft.yaml: |
    {{- toYaml .Values.config | nindent 4 }}
