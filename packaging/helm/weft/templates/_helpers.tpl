{{- define "weft.labels" -}}
app.kubernetes.io/name: weft
{{- end }}

{{- define "weft.metadata" -}}
namespace: {{ .Release.Namespace | quote }}
labels: { {{- include "weft.labels" . -}} }
{{- end }}
