apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  {{- include "tamada.metadata" (list . "") | nindent 2 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      {{- include "tamada.selector" . | nindent 6 }}
