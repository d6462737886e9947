{{- if .Values.brokers.enabled }}
{{- $name := include "sealane.name" . }}
{{- $component := list . "broker" }}
{{- $rendered := .Values.rendered }}
{{- $files := dict }}
{{- $config := "" }}
{{- $tier := .Values.tier | default dict }}
{{- if $rendered.configs }}
{{- if $tier.url }}
{{- fail "remove tier.url: give the cluster a tier in the topology, and rerun sealane topology render" }}
{{- end }}
{{- range $id := untilStep (int .Values.firstNodeId) (int (include "sealane.endId" .)) 1 }}
{{- $text := get $rendered.configs (toString $id) | required (printf "the topology has no broker %d: add it there and rerun sealane topology render" $id) }}
{{- $text = include "sealane.bound" (list $ $text) }}
{{- $_ := set $files (printf "broker-%d.yaml" $id) $text }}
{{- $config = $config | default $text }}
{{- end }}
{{- else }}
{{- $config = include "sealane.bound" (list . (include "sealane.brokerConfig" .)) }}
{{- $_ := set $files "broker.yaml" $config }}
{{- end }}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace $name }}
{{- $installed := int (dig "spec" "ordinals" "start" 0 .) }}
{{- if ne $installed (int $.Values.firstNodeId) }}
{{- fail (printf "firstNodeId must stay %d: a change would replace brokers without draining them" $installed) }}
{{- end }}
{{- $claims := list }}
{{- range rest .spec.volumeClaimTemplates }}{{ $claims = append $claims (trimPrefix "data-" .metadata.name) }}{{ end }}
{{- $disks := list }}
{{- range $.Values.brokers.disks }}{{ $disks = append $disks .name }}{{ end }}
{{- if ne (toJson $claims) (toJson $disks) }}
{{- fail (printf "brokers.disks of %s is %v; to change it, follow ops/docs/cluster/kubernetes.md#add-or-remove-a-volume" $name $claims) }}
{{- end }}
{{- end }}
{{- $nodePorts := eq .Values.external.type "NodePort" }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  labels: {{- include "sealane.labels" $component | nindent 4 }}
data: {{- toYaml $files | nindent 2 }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}
  labels: {{- include "sealane.labels" $component | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "sealane.selector" $component | nindent 6 }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{- include "sealane.labels" $component | nindent 4 }}
  {{- include "sealane.checkSize" (list . $name .Values.brokers.storage.size) | nindent 2 }}
spec:
  replicas: {{ .Values.replicas }}
  {{- if .Values.firstNodeId }}
  ordinals: {start: {{ int .Values.firstNodeId }}}
  {{- end }}
  serviceName: {{ $name }}-brokers
  # No broker is ready before the voters have found each other.
  podManagementPolicy: Parallel
  minReadySeconds: {{ .Values.brokers.minReadySeconds }}
  selector:
    matchLabels: {{- include "sealane.selector" $component | nindent 6 }}
  template:
    metadata: {{- include "sealane.podMetadata" (append $component $config) | nindent 6 }}
    spec:
      {{- include "sealane.podSpec" . | nindent 6 }}
      terminationGracePeriodSeconds: 60
      topologySpreadConstraints:
        {{- range list .Values.rack.label "kubernetes.io/hostname" | uniq }}
        - topologyKey: {{ . }}
          maxSkew: 1
          whenUnsatisfiable: {{ $.Values.brokers.whenUnsatisfiable }}
          labelSelector:
            matchLabels: {{- include "sealane.selector" $component | nindent 14 }}
        {{- end }}
      {{- with $tier.serviceAccount | default (ternary $name "" (eq .Values.rack.source "node")) }}
      serviceAccountName: {{ quote . }}
      {{- end }}
      {{- if eq .Values.rack.source "node" }}
      initContainers:
        - name: read-zone
          {{- include "sealane.container" . | nindent 10 }}
          command: [sh, -euc, {{ .Files.Get "files/read-zone.sh" | toJson }}]
          env:
            - {name: NODE_NAME, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
            - {name: LABEL, value: {{ quote .Values.rack.label }}}
          resources: {{ toJson (.Values.brokers.resources | default dict) }}
          volumeMounts:
            - {name: rack, mountPath: /run/rack}
            - {name: api, mountPath: /run/api, readOnly: true}
      {{- end }}
      containers:
        - name: broker
          {{- include "sealane.container" . | nindent 10 }}
          command: [sh, -euc, {{ .Files.Get "files/start-broker.sh" | toJson }}]
          env:
            - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: HOST_IP, valueFrom: {fieldRef: {fieldPath: status.hostIP}}}
            {{- if eq .Values.rack.source "podLabel" }}
            - {name: ZONE, valueFrom: {fieldRef: {fieldPath: "metadata.labels['{{ .Values.rack.label }}']"}}}
            {{- end }}
            - {name: SEALANE_CPUS, valueFrom: {resourceFieldRef: {resource: requests.cpu, divisor: "1"}}}
            - {name: AUTO_BALANCE, value: {{ quote .Values.autoBalance }}}
            - {name: EXTERNAL_PORT_BASE, value: {{ ternary (sub .Values.external.firstNodePort .Values.firstNodeId) .Values.external.port $nodePorts | quote }}}
            - {name: EXTERNAL_PORT_STEP, value: {{ ternary 1 0 $nodePorts | quote }}}
            {{- with .Values.brokers.disks }}
            - {name: LOG_DIRS, value: {{ include "sealane.logDirs" . | quote }}}
            - {name: ALL_HOSTS, value: {{ include "sealane.brokerDomain" $ }}}
            - {name: ADMIN_PORT, value: {{ int $.Values.metrics.port | quote }}}
            {{- end }}
            {{- if not $rendered.configs }}
            {{- /* For `kubectl exec POD -- sealane ...`. */}}
            - {name: SEALANE_BOOTSTRAP, value: "$(POD_NAME).{{ include "sealane.brokerDomain" . }}:9091"}
            {{- if .Values.tls.enabled }}
            - {name: SEALANE_TLS_CA, value: /etc/sealane/tls/ca.crt}
            - {name: SEALANE_TLS_CERT, value: /etc/sealane/tls/tls.crt}
            - {name: SEALANE_TLS_KEY, value: /etc/sealane/tls/tls.key}
            {{- end }}
            {{- end }}
            {{- with .Values.brokers.env }}{{ toYaml . | nindent 12 }}{{ end }}
          ports:
            - {name: metrics, containerPort: {{ .Values.metrics.port }}}
            {{- range $rendered.ports | default (list 9091 9092) }}
            - {containerPort: {{ . }}}
            {{- end }}
          {{- include "sealane.probes" . | nindent 10 }}
          resources: {{ toJson (.Values.brokers.resources | default dict) }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/sealane/broker}
            {{- range .Values.brokers.disks }}
            - {name: data-{{ .name }}, mountPath: /var/lib/sealane/disks/{{ .name }}}
            {{- end }}
            - {name: files, mountPath: /etc/sealane, readOnly: true}
            {{- if eq .Values.rack.source "node" }}
            - {name: rack, mountPath: /run/rack, readOnly: true}
            {{- end }}
      volumes:
        # The kubelet updates these files in place, and the broker reads changed certificates by itself.
        - name: files
          projected:
            defaultMode: 288  # 0440
            sources:
              - configMap: {name: {{ $name }}}
              {{- if $rendered.keysSecret }}
              - secret: {name: {{ quote $rendered.keysSecret }}, items: {{ toJson $rendered.keys }}}
              {{- else if and (not $rendered.configs) .Values.tls.enabled }}
              - secret:
                  name: {{ include "sealane.tlsSecret" . | quote }}
                  items: [{key: ca.crt, path: tls/ca.crt}, {key: tls.crt, path: tls/tls.crt}, {key: tls.key, path: tls/tls.key}]
              {{- end }}
              {{- with .Values.sasl.plainUsersSecret }}
              - secret: {name: {{ quote . }}, items: [{key: users, path: sasl/users}]}
              {{- end }}
              {{- range include "sealane.tierFiles" . | splitList " " | compact }}
              - secret: {name: {{ quote $tier.secretName }}, items: [{key: {{ . }}, path: tier/{{ . }}}]}
              {{- end }}
        {{- if eq .Values.rack.source "node" }}
        - {name: rack, emptyDir: {}}
        - name: api
          projected:
            sources:
              - serviceAccountToken: {path: token}
              - configMap: {name: kube-root-ca.crt}
        {{- end }}
  {{- include "sealane.claim" .Values.brokers.storage | nindent 2 }}
  {{- range .Values.brokers.disks }}
  {{- include "sealane.claimEntry" (merge (dict "name" (print "data-" .name)) .) | trimPrefix "\n" | nindent 2 }}
  {{- end }}
{{- end }}
