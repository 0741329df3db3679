---
- name: Validate the play and its variables
  ansible.builtin.assert:
    that: tamada_rule.holds
    fail_msg: "{{ tamada_rule.message }}"
    quiet: true
  any_errors_fatal: true
  loop_control:
    loop_var: tamada_rule
    label: "{{ tamada_rule.name }}"
  loop:
    - name: tamada_group
      holds: "{{ inventory_hostname in groups[tamada_group] | default([])
        and ansible_play_hosts_all | difference(groups[tamada_group]) | length == 0 }}"
      message: The play has hosts outside the group {{ tamada_group }}. Set tamada_group to the group of all nodes of one cluster.
    - name: serial
      holds: "{{ ansible_play_batch | length == ansible_play_hosts | length }}"
      message: The play uses serial. Remove it, because the role itself changes one node at a time, the leader last.
    - name: tamada_repository_url
      holds: "{{ tamada_repository_url | default('') | string is match('(https?|file)://[^@\\s]+$') }}"
      message: tamada_repository_url must be the URL of the release directory, without a user name or a password.
    - name: tamada_backup_to
      holds: "{{ tamada_backup_to | default('') | string is match('none$|/|(s3|azure)://[^@]+$') }}"
      message: tamada_backup_to must be a shared directory, s3://BUCKET/PATH, azure://ACCOUNT/CONTAINER/PATH or none.
    - name: lists
      holds: "{{ [tamada_databases, tamada_setup_options, tamada_backup_options] | select('string') | list | length == 0
        and [tamada_databases, tamada_setup_options, tamada_backup_options] | select('mapping') | list | length == 0
        and [tamada_databases, tamada_setup_options, tamada_backup_options] | reject('sequence') | list | length == 0 }}"
      message: tamada_databases, tamada_setup_options and tamada_backup_options must be lists, such as [--ttl, 20].
    - name: tamada_setup_options
      holds: "{{ tamada_setup_options | default([], true) | map('string') | select('match', tamada_refused_options) | list | length == 0 }}"
      message: >-
        tamada_setup_options must not contain --join, --standby-of, --restore-from, --from-patroni, --output, --overwrite or
        --no-start. Instead of --witness, --backup-to and the passwords, use tamada_witness, tamada_backup_to and tamada_secrets.

# Ansible reports an error in a template with the values or the lines around it, and since version 2.19 even with no_log.
# In these versions, a value that cannot be evaluated has the type of a marker, so the type is tested before the value is used.
- name: Validate tamada_secrets
  any_errors_fatal: true
  block:
    - name: Test each value of tamada_secrets
      ansible.builtin.assert:
        that: not tamada_secret_errors
        quiet: true
      no_log: true
      vars:
        tamada_secret_errors: >-
          {%- if 'Marker' not in tamada_secrets | type_debug and tamada_secrets is defined and tamada_secrets is mapping -%}
          {%- for name in tamada_secrets -%}
          {%- if name is not match('(TAMADA|PATRONI)_[A-Z0-9_]+$') -%}name{%- endif -%}
          {%- if 'Marker' in tamada_secrets[name] | type_debug
                 or tamada_secrets[name] is not defined or tamada_secrets[name] is not string -%}value{%- endif -%}
          {%- endfor -%}
          {%- else -%}type{%- endif -%}
  rescue:
    - name: Refuse tamada_secrets
      ansible.builtin.fail:
        msg: >-
          tamada_secrets must map names that begin with TAMADA_ or PATRONI_ to strings, and use only defined variables.
          Write !unsafe before a value that contains a curly bracket.
