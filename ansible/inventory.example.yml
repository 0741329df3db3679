---
# docs/how-to/ansible.md describes all variables.
tamada:
  hosts:
    db1.example.com:
    db2.example.com:
    db3.example.com:
  vars:
    # The address of the release directory, which contains tamada.asc, apt and rpm.
    tamada_repository_url: https://packages.example.com/tamada
    # A directory that every node has mounted.
    tamada_backup_to: /mnt/backup
    tamada_databases: [shop]
