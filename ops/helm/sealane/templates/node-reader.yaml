{{- if and .Values.brokers.enabled (eq .Values.rack.source "node") }}
{{- $name := include "sealane.name" . }}
{{- $role := printf "sealane:%s:%s" .Release.Namespace $name | quote }}
{{- $labels := include "sealane.labels" (list . "broker") }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}
  labels: {{- $labels | nindent 4 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $role }}
  labels: {{- $labels | nindent 4 }}
rules:
  - {apiGroups: [""], resources: [nodes], verbs: [get]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ $role }}
  labels: {{- $labels | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ $role }}}
subjects:
  - {kind: ServiceAccount, name: {{ (.Values.tier | default dict).serviceAccount | default $name | quote }}, namespace: {{ quote .Release.Namespace }}}
{{- end }}
