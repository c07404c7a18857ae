{{- define "weft.labels" -}}
app.kubernetes.io/name: weft
{{- end }}

{{- define "weft.metadata" -}}
namespace: {{ .Release.Namespace | quote }}
labels: { {{- include "weft.labels" . -}} }
{{- end }}

{{- define "weft.image" -}}
image: "{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"
imagePullPolicy: {{ .Values.image.pullPolicy }}
{{- end }}

{{/* The names of the DaemonSets and of their service accounts. */}}
{{- define "weft.agents" -}}
weft{{ if (.Values.admins).nodeLabel }} weft-worker{{ end }}
{{- end }}
