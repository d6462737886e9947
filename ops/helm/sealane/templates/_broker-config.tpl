{{/* The entries of the tier's Secret that brokers read, separated by spaces. */}}
{{- define "sealane.tierFiles" -}}
{{- $tier := .Values.tier | default dict -}}
{{- if $tier.url -}}
{{- list (ternary "key" "" (dig "encrypt" true $tier)) (ternary "" "credentials" (hasKey .Values.config "sealane.tier.auth.method")) | compact | join " " -}}
{{- end -}}
{{- end }}

{{/* The file of all brokers, for a release whose values were not rendered from a topology. */}}
{{- define "sealane.brokerConfig" -}}
{{- $tls := .Values.tls -}}
{{- $sasl := .Values.sasl -}}
{{- if and $tls.enabled (not $tls.secretName) (not $tls.issuerRef) }}
{{- fail "set tls.secretName or tls.issuerRef; or set tls.enabled=false to let every pod that reaches a broker do everything" }}
{{- end }}
{{- if and $tls.enabled $tls.issuerRef $tls.subject (ne $tls.subject (printf "CN=%s" (include "sealane.commonName" .))) }}
{{- fail "remove tls.subject: with tls.issuerRef, the chart requests the certificate and chooses its subject" }}
{{- end }}
{{- if and (not $tls.enabled) (or $sasl.mechanisms .Values.external.enabled) }}
{{- fail "sasl and external need tls.enabled, because brokers authenticate each other with certificates" }}
{{- end }}
{{- if ne (has "PLAIN" $sasl.mechanisms) (not (empty $sasl.plainUsersSecret)) }}
{{- fail "set both PLAIN in sasl.mechanisms and sasl.plainUsersSecret, or neither" }}
{{- end }}
{{- if and (eq (int .Values.voters) 1) (gt (int .Values.replicas) 1) }}
{{- fail "voters=1 needs replicas=1: a single voter that loses its volume would form a second cluster beside the other brokers" }}
{{- end }}
{{- range list "controller.quorum.voters" "controller.quorum.bootstrap.servers" "cluster.id" "node.id" "broker.id" "log.dir" "log.dirs" }}
{{- if hasKey $.Values.config . }}
{{- fail (printf "remove %s from config: the chart sets the data directory, and takes IDs and voters from clusterId, firstNodeId and voters" .) }}
{{- end }}
{{- end }}
{{- if has (int .Values.metrics.port) (list 9091 9092 9094) }}
{{- fail "metrics.port must differ from the listeners' ports 9091, 9092 and 9094" }}
{{- end }}
{{- $host := printf "%s-${env:NODE_ID}.%s" (include "sealane.name" .) (include "sealane.brokerDomain" .) -}}
{{- $principal := ternary (printf "User:%s" ($tls.subject | default (printf "CN=%s" (include "sealane.commonName" .)))) "User:ANONYMOUS" $tls.enabled -}}
{{- $listeners := list (list "client" 9092 (printf "%s:9092" $host)) (list "internal" 9091 (printf "%s:9091" $host)) -}}
{{- with .Values.external }}{{ if .enabled }}
{{- if and (eq .type "LoadBalancer") (not (contains "{id}" .host)) }}
{{- fail "external.host must contain {id}, such as kafka-{id}.example.com: each broker needs an address of its own" }}
{{- end }}
{{- if and $tls.issuerRef (not .host) }}
{{- fail "set external.host: the certificate that tls.issuerRef requests cannot name the nodes' addresses" }}
{{- end }}
{{- $outside := .host | default "${env:HOST_IP}" | replace "{id}" "${env:NODE_ID}" -}}
{{- $listeners = append $listeners (list "external" 9094 (printf "%s:${env:EXTERNAL_PORT}" $outside)) -}}
{{- end }}{{ end -}}
node.id: "${env:NODE_ID}"
cluster.id: {{ .Values.clusterId | default (printf "%s/%s" .Release.Namespace (include "sealane.name" .) | sha256sum | trunc 21 | printf "%sA") | quote }}
log.dir: /var/lib/sealane/broker
admin.address: "0.0.0.0:{{ .Values.metrics.port }}"
controller.quorum.bootstrap.servers: {{ include "sealane.voters" . | quote }}
inter.broker.listener.name: internal
broker.principals: {{ quote $principal }}
super.users: {{ list $principal (get .Values.config "super.users") | compact | join ";" | quote }}
listeners:
{{- range $listeners }}
{{- $internal := eq (first .) "internal" }}
  - name: {{ first . }}
    address: "0.0.0.0:{{ index . 1 }}"
    advertised: {{ last . | quote }}
    {{- if $tls.enabled }}
    tls:
      domain: {{ include "sealane.name" $ | quote }}
      ca: tls/ca.crt
      certificate: tls/tls.crt
      key: tls/tls.key
      client.auth: {{ ternary "required" ($tls.clientAuth | default (ternary "required" "none" (empty $sasl.mechanisms))) $internal }}
    {{- end }}
    {{- if and $sasl.mechanisms (not $internal) }}
    sasl:
      enabled.mechanisms: {{ toJson $sasl.mechanisms }}
      {{- if $sasl.plainUsersSecret }}
      plain.users.file: sasl/users
      {{- end }}
    {{- end }}
{{- end }}
{{- with (.Values.tier | default dict).url }}
sealane.tier.url: {{ quote . }}
{{- end }}
{{- range include "sealane.tierFiles" . | splitList " " | compact }}
{{- if not $.Values.tier.secretName }}
{{- fail (printf "set tier.secretName to a Secret with the entry %s" .) }}
{{- end }}
sealane.tier.{{ . }}.file: tier/{{ . }}
{{- end }}
{{- range $key, $value := omit .Values.config "super.users" }}
{{- if and (kindIs "float64" $value) (ge (float64 $value) 9007199254740992.0) }}
{{- fail (printf "put the value of %s in quotes, because Helm rounds numbers of this size" $key) }}
{{- end }}
{{ quote $key }}: {{ toJson $value }}
{{- end }}
{{ end }}
