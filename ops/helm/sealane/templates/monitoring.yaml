{{- include "sealane.forEachPart" (list . "sealane.monitoring") }}
{{- define "sealane.monitoring" }}
{{- $name := include "sealane.name" . }}
{{- $labels := merge (include "sealane.labels" (list . "monitoring") | fromYaml) .Values.metrics.labels }}
{{- if .Values.metrics.serviceMonitor }}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ $name }}
  labels: {{- toYaml $labels | nindent 4 }}
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: sealane
      app.kubernetes.io/instance: {{ .Values.instanceOverride | default .Release.Name | quote }}
  endpoints:
    {{- range $job, $path := dict "sealane" "/metrics" "kafka" "/metrics/kafka" }}
    {{- if or (eq $job "sealane") (and $.Values.metrics.kafkaNames $.Values.brokers.enabled) }}
    - port: metrics
      path: {{ $path }}
      # The alerts and the dashboard select by these labels. A pod keeps its name when its address changes.
      relabelings:
        {{- if eq $job "kafka" }}
        - {action: keep, regex: broker, sourceLabels: [__meta_kubernetes_pod_label_app_kubernetes_io_component]}
        - {action: replace, targetLabel: strimzi_io_cluster, replacement: {{ quote $name }}}
        - {action: replace, targetLabel: kubernetes_pod_name, sourceLabels: [__meta_kubernetes_pod_name]}
        {{- end }}
        - {action: replace, targetLabel: job, replacement: {{ $job }}}
        - {action: replace, targetLabel: site, replacement: {{ $.Values.metrics.site | default $.Release.Namespace | quote }}}
        - {action: replace, targetLabel: cluster, replacement: {{ printf "%s/%s" $.Release.Namespace $name | quote }}}
        - {action: replace, targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_name]}
    {{- end }}
    {{- end }}
{{- end }}
{{- if .Values.metrics.alerts }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ $name }}
  labels: {{- toYaml $labels | nindent 4 }}
{{- $console := "http://127.0.0.1:9600" }}
{{- $runbooks := .Values.metrics.runbookUrl | default $console | trimSuffix "/" }}
spec: {{- .Files.Get "files/sealane.rules.yml" | replace $console $runbooks | fromYaml | toYaml | nindent 2 }}
{{- end }}
{{- end }}
