# A Node.js application that verifies the server. Its Secret has the URL and the CA certificate, and no private key:
#
#   kubectl exec db-0 -- tamada db attach shop --app web --ca-file /etc/database/ca.crt --format k8s-secret | kubectl apply -f -
apiVersion: v1
kind: Pod
metadata: {name: web}
spec:
  restartPolicy: OnFailure
  securityContext: {runAsNonRoot: true, runAsUser: 65534, seccompProfile: {type: RuntimeDefault}}
  containers:
    - name: web
      # Any image that has Node.js and the package pg works.
      image: node-application:1
      imagePullPolicy: IfNotPresent
      securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
      envFrom: [{secretRef: {name: web-shop-database}}]
      volumeMounts: [{name: database-ca, mountPath: /etc/database}]
      command:
        - node
        - -e
        - |
          const pool = new (require("pg").Pool)({ connectionString: process.env.DATABASE_URL });
          pool.query("SELECT pg_current_xact_id() AS id").then(({ rows }) => console.log("committed transaction", rows[0].id));
  volumes:
    - name: database-ca
      secret: {secretName: web-shop-database, items: [{key: ca.crt, path: ca.crt}]}
