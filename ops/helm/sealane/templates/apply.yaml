{{- $apply := .Values.apply | default dict }}
{{- if $apply.topology }}
{{- $name := printf "%s-topology" (include "sealane.name" .) }}
{{- $component := list . "apply" }}
{{- /* Argo CD starts no sync for a change of a hook alone, so this ConfigMap is an ordinary object. */}}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  labels: {{- include "sealane.labels" $component | nindent 4 }}
data:
  topology.yaml: {{ toJson $apply.topology }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}
  labels: {{- include "sealane.labels" $component | nindent 4 }}
  annotations:
    helm.sh/hook: post-install,post-upgrade,post-rollback
    helm.sh/hook-delete-policy: before-hook-creation
spec:
  backoffLimit: 0
  template:
    metadata: {{- include "sealane.podMetadata" (append $component $apply.topology) | nindent 6 }}
    spec:
      {{- include "sealane.podSpec" . | nindent 6 }}
      restartPolicy: Never
      containers:
        - name: sealane
          {{- include "sealane.container" . | replace "/etc/sealane" "/topology" | nindent 10 }}
          command: [sh, -euc, {{ .Files.Get "files/apply.sh" | toJson }}, sh]
          args: {{ toJson ($apply.args | default list) }}
          env:
            - {name: HOME, value: /topology}
            - {name: CI, value: "true"}
            - {name: TIMEOUT_SECONDS, value: {{ dig "timeoutSeconds" 900 $apply | int | quote }}}
          resources:
            requests: {cpu: 50m, memory: 128Mi}
          volumeMounts:
            - {name: folder, mountPath: /topology}
            - {name: topology, mountPath: /topology/topology.yaml, subPath: topology.yaml, readOnly: true}
            {{- /* The topology file may spell one path in two ways. */}}
            {{- $mounts := dict }}
            {{- range $apply.keys }}
            {{- $_ := set $mounts (ternary .path (print "/topology/" .path) (isAbs .path) | clean) .key }}
            {{- end }}
            {{- range $path, $key := $mounts }}
            - {name: keys, mountPath: {{ quote $path }}, subPath: {{ quote $key }}, readOnly: true}
            {{- end }}
      volumes:
        - {name: folder, emptyDir: {}}
        - {name: topology, configMap: {name: {{ $name }}}}
        {{- if $apply.keys }}
        - name: keys
          secret:
            secretName: {{ required "apply.keys needs apply.keysSecret" $apply.keysSecret | quote }}
            defaultMode: 288  # 0440
            {{- /* With this list, the pod waits for a missing key instead of mounting an empty directory. */}}
            items:
              {{- range $apply.keys }}
              - {key: {{ quote .key }}, path: {{ quote .key }}}
              {{- end }}
        {{- end }}
{{- end }}
