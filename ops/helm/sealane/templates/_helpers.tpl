{{/* Names. topology/model/kubernetes.cpp derives host names by the same rules. */}}
{{- define "sealane.name" -}}
{{- $name := .Values.fullnameOverride | default .Release.Name -}}
{{- if gt (len $name) 40 }}{{ fail "the release's name is longer than 40 characters: set fullnameOverride" }}{{ end -}}
{{- if not (regexMatch "^[a-z]([-a-z0-9]*[a-z0-9])?$" $name) }}
{{- fail (printf "%s cannot name a Service: set fullnameOverride to lower-case letters, digits and hyphens, beginning with a letter" $name) }}
{{- end -}}
{{- $name -}}
{{- end }}

{{- define "sealane.brokerDomain" -}}
{{ include "sealane.name" . }}-brokers.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{- define "sealane.mirrorName" -}}
{{ include "sealane.name" . }}{{ if .Values.brokers.enabled }}-mirror{{ end }}
{{- end }}

{{/*
Takes (list ROOT TEMPLATE). Includes the template for the release, and then for each entry of `mirrors` as if that were a
release of its own. The objects are the same either way, so a site's release can take over its mirrors' releases.
*/}}
{{- define "sealane.forEachPart" -}}
{{- $root := first . }}
{{- $template := last . }}
{{- include $template $root }}
{{- $earlier := list }}
{{- range $name, $own := $root.Values.mirrors }}
{{- $values := mergeOverwrite (deepCopy (omit $root.Values "mirrors")) (deepCopy $own) }}
{{- $values = mergeOverwrite $values (dict "fullnameOverride" $name "instanceOverride" $name) }}
{{- $_ := set $values.brokers "enabled" false }}
{{- $_ = set $values.console "enabled" false }}
{{- $_ = set $values.metrics "alerts" false }}
{{- if not (dig "mirror" "config" "" $own) }}
{{- fail (printf "mirrors.%s has no configuration: correct the name, or pass the site.yaml of sealane topology render" $name) }}
{{- end }}
{{- $part := dict "Values" $values "Release" $root.Release "Chart" $root.Chart "Capabilities" $root.Capabilities "Files" $root.Files }}
---
{{ include $template (set $part "EarlierMirrors" $earlier) }}
{{- $earlier = append $earlier (printf "%s:%d" $name (int $values.metrics.port)) }}
{{- end }}
{{- end }}

{{- define "sealane.tlsSecret" -}}
{{ .Values.tls.secretName | default (printf "%s-tls" (include "sealane.name" .)) }}
{{- end }}

{{- define "sealane.commonName" -}}
{{ printf "%s.%s" (include "sealane.name" .) .Release.Namespace | trunc 64 }}
{{- end }}

{{/* The node id after that of the last broker. */}}
{{- define "sealane.endId" -}}
{{ add .Values.firstNodeId .Values.replicas }}
{{- end }}

{{/* The voters' addresses. They do not depend on the other brokers, so scaling restarts no pod. */}}
{{- define "sealane.voters" -}}
{{- range $i := until (int (min .Values.voters .Values.replicas)) -}}
{{ if $i }},{{ end }}{{ include "sealane.name" $ }}-{{ add $.Values.firstNodeId $i }}.{{ include "sealane.brokerDomain" $ }}:9091
{{- end -}}
{{- end }}

{{/* The number of bootstrap servers in the brokers' configuration. */}}
{{- define "sealane.voterCount" -}}
{{- $rendered := get (.Values.rendered.configs | default dict) (toString (int .Values.firstNodeId)) -}}
{{ regexFind "(?m)^controller.quorum.bootstrap.servers:.*" $rendered | default (include "sealane.voters" .) | splitList "," | len }}
{{- end }}

{{/* These two take (list ROOT COMPONENT). */}}
{{- define "sealane.selector" -}}
app.kubernetes.io/name: sealane
app.kubernetes.io/instance: {{ (first .).Values.instanceOverride | default (first .).Release.Name | quote }}
app.kubernetes.io/component: {{ last . }}
{{- end }}

{{- define "sealane.labels" -}}
{{ include "sealane.selector" . }}
app.kubernetes.io/managed-by: {{ (first .).Release.Service }}
{{- end }}

{{/* Takes (list ROOT COMPONENT CONFIGURATION). A pod restarts when that configuration changes. */}}
{{- define "sealane.podMetadata" -}}
{{- $root := first . -}}
{{- range $key, $_ := include "sealane.selector" (initial .) | fromYaml }}
{{- if hasKey $root.Values.pod.labels $key }}{{ fail (printf "remove %s from pod.labels: the chart selects pods by it" $key) }}{{ end }}
{{- end -}}
labels:
  {{- include "sealane.selector" (initial .) | nindent 2 }}
  {{- with $root.Values.pod.labels }}{{ toYaml . | nindent 2 }}{{ end }}
annotations:
  checksum/config: {{ last . | sha256sum | quote }}
  {{- with $root.Values.pod.annotations }}{{ toYaml . | nindent 2 }}{{ end }}
{{- end }}

{{- define "sealane.podSpec" -}}
enableServiceLinks: false
automountServiceAccountToken: false
{{- $context := .Values.pod.securityContext | default dict }}
{{- $assigns := .Values.pod.platformAssignsUser | default "auto" }}
{{- if or (eq $assigns "always") (and (eq $assigns "auto") (.Capabilities.APIVersions.Has "security.openshift.io/v1")) }}
{{- $context = omit $context "runAsUser" "runAsGroup" "fsGroup" }}
{{- end }}
securityContext: {{ toJson $context }}
{{- with .Values.image.pullSecrets }}
imagePullSecrets: {{ toJson . }}
{{- end }}
{{- range $key := list "nodeSelector" "tolerations" "affinity" "priorityClassName" }}
{{- with get $.Values.pod $key }}
{{ $key }}: {{ toJson . }}
{{- end }}
{{- end }}
{{- end }}

{{- define "sealane.container" -}}
image: {{ printf "%s:%s" .Values.image.repository (.Values.image.tag | default .Chart.AppVersion) | quote }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
workingDir: /etc/sealane
terminationMessagePolicy: FallbackToLogsOnError
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
{{- end }}

{{- define "sealane.probes" -}}
livenessProbe:
  httpGet: {path: /healthz, port: metrics}
  periodSeconds: 10
  timeoutSeconds: 5
  failureThreshold: 6
readinessProbe:
  httpGet: {path: /readyz, port: metrics}
  periodSeconds: 2
  timeoutSeconds: 2
{{- end }}

{{/* Takes (list ROOT CONFIGURATION). */}}
{{- define "sealane.bound" -}}
{{ if (first .).Values.ipv6 }}{{ last . | replace "\"0.0.0.0:" "\"[::]:" }}{{ else }}{{ last . }}{{ end }}
{{- end }}

{{/* Takes (list ROOT STATEFULSET SIZE). Kubernetes refuses another size, and does not say how to get one. */}}
{{- define "sealane.checkSize" -}}
{{- $name := index . 1 }}
{{- $size := last . }}
{{- with lookup "apps/v1" "StatefulSet" (first .).Release.Namespace $name }}
{{- $installed := dig "metadata" "annotations" "sealane/storage-size" $size . }}
{{- if ne $installed $size }}
{{- fail (printf "the volumes of %s have %s; to enlarge them, follow ops/docs/cluster/kubernetes.md#enlarge-the-volumes" $name $installed) }}
{{- end }}
{{- end -}}
annotations: {sealane/storage-size: {{ quote $size }}}
{{- end }}

{{/* Takes `brokers.disks`. */}}
{{- define "sealane.logDirs" -}}
/var/lib/sealane/broker{{ range . }},/var/lib/sealane/disks/{{ .name }}{{ end }}
{{- end }}

{{/* Takes a `storage` value. */}}
{{- define "sealane.claim" -}}
volumeClaimTemplates:
  {{- include "sealane.claimEntry" (merge (dict "name" "data") .) }}
{{- end }}

{{- define "sealane.claimEntry" }}
  - metadata: {name: {{ .name }}}
    spec:
      accessModes: [ReadWriteOnce]
      {{- with .className }}
      storageClassName: {{ quote . }}
      {{- end }}
      resources: {requests: {storage: {{ quote .size }}}}
{{- end }}

{{/* The spec of a pod that runs `sealane` as an administrator. Takes (list ROOT SCRIPT); $ACCESS holds the flags. */}}
{{- define "sealane.adminPod" -}}
{{- $root := first . -}}
{{- $secret := $root.Values.rendered.operatorSecret -}}
{{- if and (not $root.Values.rendered.configs) $root.Values.tls.enabled }}{{ $secret = include "sealane.tlsSecret" $root }}{{ end -}}
{{ include "sealane.podSpec" $root }}
restartPolicy: Never
containers:
  - name: sealane
    {{- include "sealane.container" $root | nindent 4 }}
    command: [sh, -euc, {{ last . | toJson }}]
    env:
      - name: ACCESS
        value: >-
          --bootstrap={{ $root.Values.rendered.bootstrap | default (include "sealane.voters" $root) }}
          {{- if $secret }} --tls-ca=ca.crt --tls-cert=tls.crt --tls-key=tls.key{{ end }}
      - {name: VOTERS, value: {{ include "sealane.voterCount" $root | quote }}}
      - {name: FIRST_ID, value: {{ int $root.Values.firstNodeId | quote }}}
      - {name: END_ID, value: {{ include "sealane.endId" $root | quote }}}
      - {name: LOG_DIRS, value: {{ include "sealane.logDirs" $root.Values.brokers.disks | quote }}}
      - {name: ALL_HOSTS, value: {{ include "sealane.brokerDomain" $root }}}
      - {name: END_HOST, value: {{ include "sealane.name" $root }}-{{ include "sealane.endId" $root }}.{{ include "sealane.brokerDomain" $root }}}
    resources:
      requests: {cpu: 10m, memory: 64Mi}
    {{- if $secret }}
    volumeMounts: [{name: tls, mountPath: /etc/sealane, readOnly: true}]
{{- /* Argo CD also runs the hooks before the first installation, when cert-manager has not created the Secret. */}}
volumes: [{name: tls, secret: {secretName: {{ quote $secret }}, defaultMode: 288, optional: true}}]
    {{- end }}
{{- end }}

{{/* Takes an `external` value. */}}
{{- define "sealane.sourceRanges" -}}
{{- if .sourceRanges }}
{{- if ne .type "LoadBalancer" }}{{ fail "sourceRanges needs the type LoadBalancer; a NodePort admits every address" }}{{ end }}
  loadBalancerSourceRanges: {{ toJson .sourceRanges }}
{{- end }}
{{- end }}
