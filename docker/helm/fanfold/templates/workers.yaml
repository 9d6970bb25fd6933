{{- $resources := deepCopy (default dict .Values.workers.resources) -}}
{{- $volume := default dict .Values.workers.scratchVolume -}}
{{- $scratch := .Values.workers.scratch -}}
{{- if not $volume.enabled -}}
{{- $_ := set $resources "requests" (merge (default dict $resources.requests) (dict "ephemeral-storage" $scratch)) -}}
{{- end -}}
{{- $units := dict "" 1 "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 "P" 1e15 "Ki" 1024 "Mi" 1048576 "Gi" 1073741824 "Ti" 1099511627776 "Pi" 1125899906842624 -}}
{{- $scratchBytes := mulf (regexFind "^[0-9.eE]+" $scratch) (get $units (regexFind "[A-Za-z]+$" $scratch)) | int64 -}}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ .Release.Name }}-worker
  labels: { app: {{ quote .Release.Name }}, role: worker }
spec:
{{- if not .Values.workers.autoscaling.enabled }}
  replicas: {{ .Values.workers.replicas }}
{{- end }}
  selector:
    matchLabels: { app: {{ quote .Release.Name }}, role: worker }
  template:
    metadata:
      labels: { app: {{ quote .Release.Name }}, role: worker }
    spec:
{{- with .Values.imagePullSecrets }}
      imagePullSecrets: {{ toJson . }}
{{- end }}
{{- with .Values.workers.serviceAccountName }}
      serviceAccountName: {{ toJson . }}
{{- end }}
{{- with .Values.workers.nodeSelector }}
      nodeSelector: {{ toJson . }}
{{- end }}
{{- with .Values.workers.tolerations }}
      tolerations: {{ toJson . }}
{{- end }}
{{- with .Values.workers.affinity }}
      affinity: {{ toJson . }}
{{- end }}
      securityContext: { runAsNonRoot: true, runAsUser: 1000, fsGroup: 1000, seccompProfile: { type: RuntimeDefault } }
      # SIGTERM drains: the worker finishes its tasks and hands over its map outputs. Then it needs a moment to end.
      terminationGracePeriodSeconds: {{ add (int .Values.workers.terminationGracePeriodSeconds) 30 }}
      containers:
        - name: worker
          image: "{{ .Values.image.repository }}:{{ default .Values.image.tag .Values.workers.imageTag }}"
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          args:
            - worker
            - --name=$(POD_NAME)
            - --slots={{ .Values.workers.slots }}
            - --executor-memory={{ .Values.workers.executorMemory }}
            - --data-dir=/var/lib/fanfold
            # The file system of an emptyDir does not show its size limit.
            - --disk-limit={{ $scratchBytes }}
            - --drain-timeout={{ int .Values.workers.terminationGracePeriodSeconds }}s
            # IPv4 and IPv6; the port is the one listened on, since an IPv6 address would need brackets before it.
            - --listen=[::]:7200
            - --advertise=$(POD_IP)
            - --coordinators={{ include "fanfold.coordinatorUrls" . }}
            - --token-file=/door/token
            - --tls-ca=/door/ca.pem
            - --tls-cert=/door/tls.pem
            - --tls-key=/door/tls-key.pem
{{- range .Values.workers.passEnv }}
            - {{ printf "--pass-env=%s" . | toJson }}
{{- end }}
{{- range .Values.workers.extraArgs }}
            - {{ toJson . }}
{{- end }}
{{- with .Values.workers.envFrom }}
          envFrom: {{ toJson . }}
{{- end }}
          env:
            - name: POD_NAME
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            - name: POD_IP
              valueFrom: { fieldRef: { fieldPath: status.podIP } }
            - { name: FANFOLD_HEALTH_URL, value: "https://127.0.0.1:7200/healthz" }
            - { name: FANFOLD_TLS_CA, value: /door/ca.pem }
{{- range .Values.workers.env }}
            - {{ toJson . }}
{{- end }}
          ports:
            - { name: segments, containerPort: 7200 }
          livenessProbe:
            exec: { command: [fanfold, health] }
            initialDelaySeconds: 10
            periodSeconds: 10
            timeoutSeconds: 5
          # Not ready while no leader knows it, and while it drains.
          readinessProbe:
            exec: { command: [fanfold, health, "https://127.0.0.1:7200/readyz"] }
            periodSeconds: 5
            timeoutSeconds: 5
          resources: {{ toJson $resources }}
          securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
          volumeMounts:
            - { name: scratch, mountPath: /var/lib/fanfold }
{{- if .Values.workers.dataClaim }}
            - { name: data, mountPath: /data }
{{- end }}
            - { name: door, mountPath: /door, readOnly: true }
{{- range .Values.workers.extraVolumeMounts }}
            - {{ toJson . }}
{{- end }}
      volumes:
        - name: scratch
{{- if $volume.enabled }}
          ephemeral:
            volumeClaimTemplate:
              spec:
                accessModes: [ReadWriteOnce]
                resources: { requests: { storage: {{ quote $scratch }} } }
{{- with $volume.storageClass }}
                storageClassName: {{ toJson . }}
{{- end }}
{{- else }}
          emptyDir: { sizeLimit: {{ quote $scratch }} }
{{- end }}
{{- if .Values.workers.dataClaim }}
        - name: data
          persistentVolumeClaim: { claimName: {{ quote .Values.workers.dataClaim }} }
{{- end }}
{{- range .Values.workers.extraVolumes }}
        - {{ toJson . }}
{{- end }}
        - name: door
          secret: { secretName: {{ quote .Values.workerSecret }}, defaultMode: 0440 }
{{- if .Values.workers.autoscaling.enabled }}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: {{ .Release.Name }}-worker
spec:
  scaleTargetRef: { apiVersion: apps/v1, kind: Deployment, name: {{ .Release.Name }}-worker }
  minReplicas: {{ .Values.workers.autoscaling.minReplicas }}
  maxReplicas: {{ .Values.workers.autoscaling.maxReplicas }}
  behavior:
    # Demand drops for a moment at the end of each stage.
    scaleDown: { stabilizationWindowSeconds: 600 }
  metrics:
    - type: External
      external:
        metric:
{{- if eq (default "" .Values.workers.autoscaling.metric) "fanfold_tasks_pending" }}
{{- if not .Values.workers.autoscaling.minReplicas }}
{{- fail "minReplicas=0 needs the metric fanfold_slots_wanted: without a worker, a new job has no pending tasks." }}
{{- end }}
          name: fanfold_tasks_pending
        target: { type: AverageValue, averageValue: "{{ .Values.workers.autoscaling.pendingTasksPerWorker }}" }
{{- else }}
          name: fanfold_slots_wanted
          selector: { matchLabels: { app: {{ quote .Release.Name }} } }
        target: { type: AverageValue, averageValue: "{{ .Values.workers.slots }}" }
{{- end }}
{{- end }}
