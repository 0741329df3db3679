---
- name: Read the state of the backups
  ansible.builtin.command: tamada backup status --format json
  register: tamada_backup_status
  changed_when: false
  check_mode: false

- name: Remember the backup repository
  ansible.builtin.set_fact:
    tamada_present_repository: "{{ (tamada_backup_status.stdout | from_json).repository | default('') }}"

# Tamada removes repeated slashes, and a slash at the end.
- name: Refuse to change the backup repository
  ansible.builtin.fail:
    msg: >-
      The cluster is backed up to {{ tamada_present_repository }}, but tamada_backup_to is {{ tamada_backup_to }}.
      Correct the variable, or change the repository with `tamada backup setup`.
  when:
    - tamada_present_repository != ''
    - (tamada_present_repository ~ '/') | regex_replace('/+', '/') != (tamada_backup_to ~ '/') | regex_replace('/+', '/')

- name: Report that backups would be set up
  ansible.builtin.debug:
    msg: The cluster would be backed up to {{ tamada_backup_to }}.
  changed_when: true
  when: tamada_present_repository == '' and ansible_check_mode

- name: Enable backups
  when: tamada_present_repository == '' and not ansible_check_mode
  block:
    # A directory that has files or another owner is in use, and is not changed.
    - name: Give an unused backup directory to postgres
      ansible.builtin.shell: |
        if [ -d "$directory" ] && [ -z "$(find -H "$directory" -maxdepth 0 ! -user root)" ] &&
          [ -z "$(find -H "$directory" -mindepth 1 -maxdepth 1 ! -name lost+found)" ]; then
          chown --changes postgres: "$directory"
        fi
      environment:
        directory: "{{ tamada_backup_to }}"
      register: tamada_backup_owner
      changed_when: tamada_backup_owner.stdout | length > 0
      when: tamada_backup_to is abs

    # Without --yes, the command refuses to restart PostgreSQL, which only a server with archive_mode off needs.
    - name: Set up backups, and take the first one
      ansible.builtin.include_tasks: run-with-secrets.yml
      vars:
        tamada_script_name: tamada backup setup
        tamada_script: |
          {% for name, value in tamada_secrets.items() if name is match('TAMADA_BACKUP_') %}
          export {{ name }}={{ value | quote }}
          {% endfor %}
          tamada backup setup --to {{ ([tamada_backup_to] + tamada_backup_options) | map('quote') | join(' ') }}

- name: Wait until a backup exists
  ansible.builtin.command: tamada backup list --format json
  register: tamada_backup_list
  until: tamada_backup_list.rc == 0 and tamada_backup_list.stdout | from_json | length > 0
  retries: "{{ tamada_attempts }}"
  delay: 2
  changed_when: false
  when: (tamada_backup_status.stdout | from_json).backups | length == 0
