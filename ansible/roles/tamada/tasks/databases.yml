---
- name: List the databases
  ansible.builtin.command: tamada db list --format json
  register: tamada_database_list
  changed_when: false
  check_mode: false

# The command completes a creation that was interrupted, and refuses a database that it has not created.
- name: Create the missing databases
  vars:
    tamada_missing: >-
      {{ tamada_databases | map('string') | reject('in', tamada_database_list.stdout | from_json
         | rejectattr('state', 'in', ['creating', 'unmanaged']) | map(attribute='name') | list) | list }}
  block:
    - name: Report the databases that would be created
      ansible.builtin.debug:
        msg: "These databases would be created: {{ tamada_missing | join(', ') }}"
      changed_when: true
      when: ansible_check_mode and tamada_missing | length > 0

    # The standard output contains the passwords.
    - name: Run tamada db create
      ansible.builtin.shell: tamada db create -- {{ tamada_database | quote }} >/dev/null
      loop: "{{ tamada_missing }}"
      loop_control:
        loop_var: tamada_database
      changed_when: true
      when: not ansible_check_mode
