# An application that knows only the Secret of the release "db". It inserts about 40 rows a second for an hour, logs each
# commit with the machine's uptime, and reconnects after an error or after two seconds without a response.
apiVersion: v1
kind: Pod
metadata: {name: writer}
spec:
  restartPolicy: Never
  activeDeadlineSeconds: 3600
  terminationGracePeriodSeconds: 1
  securityContext: {runAsNonRoot: true, runAsUser: 65534, seccompProfile: {type: RuntimeDefault}}
  containers:
    - name: writer
      # Any image that has psql and bash works.
      image: tamada:0.1.0
      imagePullPolicy: IfNotPresent
      securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
      envFrom: [{secretRef: {name: db-app}}]
      command:
        - bash
        - -c
        - |
          psql "$DATABASE_URL" -c 'CREATE TABLE IF NOT EXISTS ticks (id uuid DEFAULT gen_random_uuid())' || exit
          trap '' PIPE
          while sleep 0.05; do
            coproc psql "$DATABASE_URL" -qAt -v ON_ERROR_STOP=1
            session=$!
            while echo 'INSERT INTO ticks DEFAULT VALUES RETURNING id;' >&"${COPROC[1]}" && read -r -t 2 -u "${COPROC[0]}" id; do
              read -r uptime _ </proc/uptime
              echo "committed $id at $uptime"
              sleep 0.02
            done
            kill "$session" 2>/dev/null
            wait
          done
