# docs/reference/helm-values.md and values.schema.json describe every value.

replicas: 3
fullnameOverride: ""
clusterDomain: cluster.local

image:
  repository: tamada
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

database:
  name: app
  owner: ""
  extensions: []
  initScripts: {}

# Further databases, each with its own owner and Secret, such as {name: blog, extensions: [citext]}.
extraDatabases: []

auth:
  password: ""
  existingSecret: ""

postgresql:
  version: 17
  parameters: {}

replication: ""
config: {}

tls:
  extraNames: []

storage:
  size: 10Gi
  className: ""

resources:
  requests: {cpu: 250m, memory: 512Mi}
  limits: {memory: 1Gi}

service:
  type: ClusterIP
  port: 5432
  annotations: {}
  loadBalancerSourceRanges: []

readOnlyService:
  type: ClusterIP
  port: 5432
  annotations: {}
  loadBalancerSourceRanges: []

pooling:
  enabled: false
  mode: transaction
  poolSize: 20
  maxClients: 1000

# Backups are taken if existingClaim, s3.bucket or azure.container is set.
backup:
  existingClaim: ""
  path: ""
  s3: {bucket: "", endpoint: "", region: "", uriStyle: "", privateCa: false, keyType: shared}
  azure: {account: "", container: "", endpoint: "", uriStyle: "", privateCa: false, keyType: shared}
  existingSecret: ""
  encrypted: false
  schedule: "0 2 * * *"
  retention: 7d
  onUninstall: true
  # A second repository is added after the first one. It inherits none of the values above.
  second:
    existingClaim: ""
    path: ""
    s3: {bucket: "", endpoint: "", region: "", uriStyle: "", privateCa: false, keyType: shared}
    azure: {account: "", container: "", endpoint: "", uriStyle: "", privateCa: false, keyType: shared}
    existingSecret: ""
    encrypted: false
    schedule: ""
    retention: ""

# A new release is restored from a backup if either existingClaim or s3.bucket is set.
restore:
  existingClaim: ""
  path: ""
  s3: {bucket: "", endpoint: "", region: "", uriStyle: "", privateCa: false, keyType: shared}
  azure: {account: "", container: "", endpoint: "", uriStyle: "", privateCa: false, keyType: shared}
  existingSecret: ""
  encrypted: false
  cluster: ""
  at: ""

serviceAccount:
  create: false
  name: ""
  annotations: {}
  awsRoleArn: ""

monitoring:
  enabled: false
  alerts: true
  labels: {}
  tokenSecret: ""

networkPolicy:
  enabled: false
  clients: [{podSelector: {}}]
  monitoring: []

antiAffinity: preferred
zonesAsSites: false
affinity: {}
nodeSelector: {}
tolerations: []
topologySpreadConstraints: []
priorityClassName: ""
terminationGracePeriodSeconds: 300
podLabels: {}
podAnnotations: {}
extraEnv: []
extraVolumes: []
extraVolumeMounts: []

podSecurityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}

securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
