---
- name: Report the hosts that would be set up
  ansible.builtin.debug:
    msg: This host would {{ 'create' if inventory_hostname == tamada_contact else 'join' }} the cluster.
  changed_when: true
  when: ansible_check_mode and not tamada_host.is_node

- name: Create the cluster, and get the command that joins it
  any_errors_fatal: true
  when: not ansible_check_mode
  block:
    - name: Stop if the host through which the others join has failed
      ansible.builtin.fail:
        msg: "{{ tamada_contact }} has failed, so no node can be set up. Correct the problem, and run the playbook again."
      when: tamada_contact not in ansible_play_hosts

    - name: Create the cluster
      ansible.builtin.include_tasks: run-with-secrets.yml
      vars:
        tamada_script_name: tamada setup
        tamada_script: |
          {% for name, value in tamada_secrets.items() if name is not match('TAMADA_BACKUP_') %}
          export {{ name }}={{ value | quote }}
          {% endfor %}
          tamada setup {{ tamada_setup_arguments }}
      when: inventory_hostname == tamada_contact and not tamada_host.is_node

    - name: Get the join command
      when:
        - inventory_hostname == tamada_contact
        - ansible_play_hosts | reject('==', tamada_contact) | map('extract', hostvars, 'tamada_host') | rejectattr('is_node') | list | length > 0
      block:
        - name: Run tamada node join-command
          ansible.builtin.command: tamada node join-command
          register: tamada_join_command
          changed_when: false
          failed_when: false
          no_log: true

        - name: Report the failure of tamada node join-command
          ansible.builtin.fail:
            msg: "tamada node join-command has failed: {{ tamada_join_command.stderr | default('Ansible could not run the command.') }}"
          when: tamada_join_command.rc | default(1) != 0

- name: Join the cluster
  ansible.builtin.include_tasks: run-with-secrets.yml
  vars:
    tamada_script_name: tamada setup --join
    tamada_script: "{{ hostvars[tamada_contact].tamada_join_command.stdout }} {{ tamada_setup_arguments }}"
  when: inventory_hostname != tamada_contact and not tamada_host.is_node and not ansible_check_mode
