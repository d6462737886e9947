{{- include "sealane.forEachPart" (list . "sealane.mirror") }}
{{- define "sealane.mirror" }}
{{- if .Values.mirror.enabled }}
{{- $name := include "sealane.mirrorName" . }}
{{- $component := list . "mirror" }}
{{- $mirror := .Values.mirror }}
{{- $wait := dig "stopDelaySeconds" 300 $mirror | int }}
{{- $config := include "sealane.bound" (list . (required "mirror.config is empty: sealane topology render writes it" $mirror.config)) }}
{{- $pod := include "sealane.podMetadata" (append $component $config) | fromYaml }}
{{- $_ := merge $pod.labels ($mirror.podLabels | default dict) }}
{{- $account := dig "serviceAccount" "name" "" $mirror }}
{{- with dig "serviceAccount" "annotations" dict $mirror }}
{{- $account = $account | default $name }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ quote $account }}
  labels: {{- include "sealane.labels" $component | nindent 4 }}
  annotations: {{ toJson . }}
---
{{- end }}
{{- with $mirror.group }}
{{- $_ := set $pod.labels "sealane/mirror-group" . }}
{{- if $mirror.disruptionBudget }}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}
  labels: {{- include "sealane.labels" $component | nindent 4 }}
spec:
  minAvailable: 1
  selector:
    matchLabels: {sealane/mirror-group: {{ quote . }}}
---
{{- end }}
{{- end }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  labels: {{- include "sealane.labels" $component | nindent 4 }}
data:
  mirror.yaml: {{ toJson $config }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels: {{- include "sealane.labels" $component | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "sealane.selector" $component | nindent 4 }}
  ports:
    - {name: metrics, port: {{ .Values.metrics.port }}}
    - {name: tcp-links, port: {{ $mirror.port }}}
{{- with $mirror.external.type }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-external
  labels: {{- include "sealane.labels" $component | nindent 4 }}
  annotations: {{ toJson $mirror.external.annotations }}
spec:
  type: {{ . }}
  {{- include "sealane.sourceRanges" $mirror.external }}
  publishNotReadyAddresses: true
  selector: {{- include "sealane.selector" $component | nindent 4 }}
  ports:
    - {name: tcp-links, port: {{ $mirror.port }}}
{{- end }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{- include "sealane.labels" $component | nindent 4 }}
  {{- include "sealane.checkSize" (list . $name $mirror.storage.size) | nindent 2 }}
spec:
  replicas: 1
  serviceName: {{ $name }}
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{- include "sealane.selector" $component | nindent 6 }}
  template:
    metadata: {{- toYaml $pod | nindent 6 }}
    spec:
      {{- include "sealane.podSpec" . | nindent 6 }}
      {{- if .EarlierMirrors }}
      terminationGracePeriodSeconds: {{ add $wait 30 }}
      {{- end }}
      {{- with $account }}
      serviceAccountName: {{ quote . }}
      {{- end }}
      {{- with $mirror.group }}
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {sealane/mirror-group: {{ quote . }}}
      {{- end }}
      containers:
        - name: mirror
          {{- include "sealane.container" . | nindent 10 }}
          command: [sealane-mirror, --config=/etc/sealane/mirror.yaml]
          {{- with .EarlierMirrors }}
          lifecycle:
            preStop:
              exec: {command: {{ concat (list "sh" "-uc" ($.Files.Get "files/await-mirrors.sh") "sh" (toString $wait)) . | toJson }}}
          {{- end }}
          ports:
            - {name: metrics, containerPort: {{ .Values.metrics.port }}}
            - {name: links, containerPort: {{ $mirror.port }}}
          {{- include "sealane.probes" . | nindent 10 }}
          resources: {{ toJson ($mirror.resources | default dict) }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/sealane/mirror}
            - {name: files, mountPath: /etc/sealane, readOnly: true}
            - {name: sockets, mountPath: {{ quote $mirror.socketDirectory }}}
            {{- range $i, $volume := $mirror.volumes }}
            - {name: extra-{{ $i }}, mountPath: {{ quote $volume.path }}}
            {{- end }}
      volumes:
        {{- range $i, $volume := $mirror.volumes }}
        - {name: extra-{{ $i }}, persistentVolumeClaim: {claimName: {{ quote $volume.claim }}}}
        {{- end }}
        - {name: sockets, emptyDir: {}}
        - name: files
          projected:
            defaultMode: 288  # 0440
            sources:
              - configMap: {name: {{ $name }}}
              {{- with $mirror.keysSecret }}
              - secret: {name: {{ quote . }}, items: {{ toJson $mirror.keys }}}
              {{- end }}
  {{- include "sealane.claim" $mirror.storage | nindent 2 }}
{{- end }}
{{- end }}
