---
# docs/how-to/ansible.md describes these variables, and the required tamada_repository_url and tamada_backup_to.
tamada_group: tamada
tamada_databases: []
tamada_witness: false
tamada_site: ""
tamada_setup_options: []
tamada_backup_options: []
tamada_secrets: {}
