# Backups and a WAL archive on a volume that all nodes share. The leader sets them up and takes the first backup:
#
#   docker compose -f compose/three-node.yaml -f compose/backup.yaml up --build --detach
#   docker compose -f compose/three-node.yaml -f compose/backup.yaml exec node1 tamada backup status
#
# The volume is on the same host as the data, and `down --volumes` deletes it. For an S3 repository, see
# docs/how-to/containers.md.
x-backup: &backup
  environment:
    TAMADA_BACKUP_REPOSITORY: /mnt/backup
    TAMADA_BACKUP_PASSPHRASE: ${TAMADA_BACKUP_PASSPHRASE:-}
  volumes: ["backup:/mnt/backup"]

services:
  node1: *backup
  node2: *backup
  node3: *backup
  node: *backup

volumes: {backup: }
