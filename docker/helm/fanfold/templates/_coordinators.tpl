{{/* The address of one coordinator. Takes a list: the chart's context and the pod's ordinal. */}}
{{- define "fanfold.coordinatorAddress" -}}
{{- $chart := first . -}}
{{ $chart.Release.Name }}-coordinator-{{ last . }}.{{ $chart.Release.Name }}-coordinators.{{ $chart.Release.Namespace }}.svc.{{ $chart.Values.clusterDomain }}:7101
{{- end -}}

{{/* How many coordinators founded the cluster. It stays the same when others are added, so that no pod restarts. */}}
{{- define "fanfold.founders" -}}
{{- $installed := lookup "apps/v1" "StatefulSet" .Release.Namespace (printf "%s-coordinator" .Release.Name) -}}
{{- .Values.coordinators.founders | default (dig "metadata" "annotations" "fanfold/founders" .Values.coordinators.replicas $installed) -}}
{{- end -}}

{{/* The value of a coordinator's --initial-peers. */}}
{{- define "fanfold.peers" -}}
{{- range $i := until (int (include "fanfold.founders" .)) -}}
{{ if $i }},{{ end }}{{ $.Release.Name }}-coordinator-{{ $i }}={{ include "fanfold.coordinatorAddress" (list $ $i) }}
{{- end -}}
{{- end -}}

{{/* The value of a worker's --coordinators. */}}
{{- define "fanfold.coordinatorUrls" -}}
{{- range $i := until (int (include "fanfold.founders" .)) -}}
{{ if $i }},{{ end }}wss://{{ include "fanfold.coordinatorAddress" (list $ $i) }}
{{- end -}}
{{- end -}}

{{/* Refuses releases that the API server accepts but whose coordinators could not start. */}}
{{- define "fanfold.checkRelease" -}}
{{- /* Pods get the label NAME-coordinator-HASH, with a hash of ten characters, and a label has at most 63. */ -}}
{{- if gt (len .Release.Name) 40 -}}
{{- fail "The release name can have at most 40 characters." -}}
{{- end -}}
{{- if and .Values.coordinators.notifyUrl .Values.coordinators.notifySecret -}}
{{- fail "Set only one of coordinators.notifyUrl and coordinators.notifySecret." -}}
{{- end -}}
{{- $installed := lookup "apps/v1" "StatefulSet" .Release.Namespace (printf "%s-coordinator" .Release.Name) -}}
{{- if $installed -}}
{{- /* Not spec.replicas, which is 0 while somebody has stopped the cluster with kubectl scale. */ -}}
{{- $members := int (index $installed.metadata.annotations "fanfold/members") -}}
{{- if and (gt $members (int .Values.coordinators.replicas)) (ne (int .Values.coordinators.removedDownTo) (int .Values.coordinators.replicas)) -}}
{{- fail (printf "This cluster has %d coordinators, and could lose its majority. Remove the last ones first with fanfold cluster remove, then also set coordinators.removedDownTo=%d." $members (int .Values.coordinators.replicas)) -}}
{{- end -}}
{{- end -}}
{{- end -}}
