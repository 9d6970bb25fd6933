{{- include "fanfold.checkRelease" . -}}
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-coordinators
  labels: { app: {{ quote .Release.Name }}, role: coordinator }
spec:
  # Replicas must find each other before they are ready: readiness waits for a leader.
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app: {{ quote .Release.Name }}, role: coordinator }
  ports:
    - { name: fanfold, port: 7101 }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ .Release.Name }}-coordinators
spec:
  # One at a time: a majority of three stays.
  maxUnavailable: 1
  selector:
    matchLabels: { app: {{ quote .Release.Name }}, role: coordinator }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ .Release.Name }}-coordinator
  labels: { app: {{ quote .Release.Name }}, role: coordinator }
  annotations:
    fanfold/members: {{ quote .Values.coordinators.replicas }}
    fanfold/founders: {{ include "fanfold.founders" . | quote }}
spec:
  serviceName: {{ .Release.Name }}-coordinators
  replicas: {{ .Values.coordinators.replicas }}
  podManagementPolicy: Parallel
  selector:
    matchLabels: { app: {{ quote .Release.Name }}, role: coordinator }
  template:
    metadata:
      labels: { app: {{ quote .Release.Name }}, role: coordinator }
    spec:
{{- if .Values.coordinators.separateHosts }}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: { app: {{ quote .Release.Name }}, role: coordinator }
{{- end }}
{{- with .Values.imagePullSecrets }}
      imagePullSecrets: {{ toJson . }}
{{- end }}
{{- with .Values.coordinators.nodeSelector }}
      nodeSelector: {{ toJson . }}
{{- end }}
{{- with .Values.coordinators.tolerations }}
      tolerations: {{ toJson . }}
{{- end }}
      securityContext: { runAsNonRoot: true, runAsUser: 1000, fsGroup: 1000, seccompProfile: { type: RuntimeDefault } }
      terminationGracePeriodSeconds: 30
      containers:
        - name: coordinator
          image: "{{ .Values.image.repository }}:{{ .Values.image.tag }}"
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          args:
            - coordinator
            - --id=$(POD_NAME)
            - --listen=[::]:7101
            - --data-dir=/var/lib/fanfold
            - --token-file=/door/secret
            - --tls-ca=/door/ca.pem
            - --tls-cert=/door/tls.pem
            - --tls-key=/door/tls-key.pem
            - --advertise=$(POD_NAME).{{ .Release.Name }}-coordinators.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}:7101
            - --initial-peers=$(PEERS)
{{- with .Values.coordinators.notifyFormat }}
            - --notify-format={{ . }}
{{- end }}
{{- if .Values.coordinators.notifyWarnings }}
            - --notify-warnings
{{- end }}
{{- if not .Values.coordinators.protectJobs }}
            - --no-protect-jobs
{{- end }}
{{- with .Values.coordinators.history }}
            - --history={{ . }}
{{- end }}
{{- range .Values.coordinators.extraArgs }}
            - {{ toJson . }}
{{- end }}
          env:
            - name: POD_NAME
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            - name: PEERS
              value: {{ include "fanfold.peers" . | quote }}
            - { name: FANFOLD_HEALTH_URL, value: "https://127.0.0.1:7101/healthz" }
            - { name: FANFOLD_TLS_CA, value: /door/ca.pem }
{{- with .Values.coordinators.notifyUrl }}
            - { name: FANFOLD_COORDINATOR_NOTIFY_URL, value: {{ toJson . }} }
{{- end }}
{{- with .Values.coordinators.notifySecret }}
            - name: FANFOLD_COORDINATOR_NOTIFY_URL
              valueFrom: { secretKeyRef: { name: {{ toJson . }}, key: url } }
{{- end }}
{{- range .Values.coordinators.env }}
            - {{ toJson . }}
{{- end }}
          ports:
            - { name: fanfold, containerPort: 7101 }
          livenessProbe:
            exec: { command: [fanfold, health] }
            initialDelaySeconds: 10
            periodSeconds: 10
            timeoutSeconds: 5
          # The first pod with a new protocol has no leader until the next one is replaced, so it must count as ready.
          readinessProbe:
            exec: { command: [fanfold, health, "https://127.0.0.1:7101/readyz?rollout"] }
            periodSeconds: 5
            timeoutSeconds: 5
          resources: {{ toJson .Values.coordinators.resources }}
          securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
          volumeMounts:
            - { name: log, mountPath: /var/lib/fanfold }
            - { name: door, mountPath: /door, readOnly: true }
      volumes:
        - name: door
          secret: { secretName: {{ quote .Values.doorSecret }}, defaultMode: 0440 }
  volumeClaimTemplates:
    - metadata: { name: log }
      spec:
        accessModes: [ReadWriteOnce]
{{- if .Values.coordinators.storageClass }}
        storageClassName: {{ quote .Values.coordinators.storageClass }}
{{- end }}
        resources: { requests: { storage: {{ .Values.coordinators.storage }} } }
