{{- include "sealane.forEachPart" (list . "sealane.networkPolicy") }}
{{- define "sealane.networkPolicy" }}
{{- $policy := .Values.networkPolicy | default dict }}
{{- if $policy.enabled }}
{{- $metrics := list $policy.monitoring (list .Values.metrics.port) }}
{{- $components := dict }}
{{- if .Values.brokers.enabled }}
{{- $_ := set $components "broker" (list (list $policy.clients (.Values.rendered.ports | default (list 9092 9094))) $metrics) }}
{{- end }}
{{- if .Values.mirror.enabled }}{{ $_ := set $components "mirror" (list (list $policy.mirrors (list .Values.mirror.port)) $metrics) }}{{ end }}
{{- if .Values.console.enabled }}{{ $_ := set $components "console" (list (list $policy.clients (list 9600))) }}{{ end }}
{{- range $component, $rules := $components }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "sealane.name" $ }}-{{ $component }}
  labels: {{- include "sealane.labels" (list $ $component) | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "sealane.selector" (list $ $component) | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - from: [{podSelector: {}}]
    {{- /* A rule with an empty `from` would admit every peer. */}}
    {{- range $rules }}{{ if first . }}
    - from: {{ toJson (first .) }}
      ports:
        {{- range last . }}
        - {port: {{ . }}}
        {{- end }}
    {{- end }}{{ end }}
{{- end }}
{{- end }}
{{- end }}
