# The pods find each other through this service before they are ready.
apiVersion: v1
kind: Service
metadata:
  {{- include "tamada.metadata" (list . "-pods") | nindent 2 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    {{- include "tamada.selector" . | nindent 4 }}
  ports:
    - {name: postgresql, port: 5432}
    - {name: api, port: 8008}
{{- /* HAProxy routes readers only to standbys, and a single pod has none. */}}
{{- $readPort := ternary "read-only" "read-write" (or .Values.pooling.enabled (gt (int .Values.replicas) 1)) }}
{{- range $suffix, $service := dict "" .Values.service "-ro" .Values.readOnlyService }}
---
apiVersion: v1
kind: Service
metadata:
  {{- include "tamada.metadata" (list $ $suffix) | nindent 2 }}
  annotations: {{ toJson $service.annotations }}
spec:
  type: {{ $service.type }}
  {{- with $service.loadBalancerSourceRanges }}
  loadBalancerSourceRanges: {{ toJson . }}
  {{- end }}
  selector:
    {{- include "tamada.selector" $ | nindent 4 }}
  ports:
    # Each pod resolves the name of the port, so pooling can be changed by a rolling update.
    - {name: postgresql, port: {{ $service.port }}, targetPort: {{ ternary "read-write" $readPort (empty $suffix) }}}
{{- end }}
