---
# Waits until this node serves its cluster. For a database node, it sets tamada_members and tamada_is_leader.
- name: Wait until the member is the leader or replicates
  ansible.builtin.command: tamada list --format json
  vars:
    tamada_listed: "{{ tamada_list.stdout | from_json }}"
    tamada_ready: >-
      {{ (tamada_listed | selectattr('Role', '==', 'Leader') | selectattr('State', '==', 'running') | list
          + tamada_listed | selectattr('State', 'in', ['streaming', 'in archive recovery']) | list)
         | map(attribute='Member') | list }}
  register: tamada_list
  until: tamada_list.rc == 0 and tamada_host.name | string in tamada_ready
  retries: "{{ tamada_attempts }}"
  delay: 2
  changed_when: false
  check_mode: false
  when: not tamada_host.is_witness

- name: Remember the members
  ansible.builtin.set_fact:
    tamada_members: "{{ tamada_list.stdout | from_json | map(attribute='Host') | list }}"
    tamada_is_leader: >-
      {{ tamada_host.name | string in tamada_list.stdout | from_json | selectattr('Role', 'search', 'Leader') | map(attribute='Member') }}
  when: not tamada_host.is_witness

- name: Wait until the witness responds
  ansible.builtin.command: tamada node list --format json
  register: tamada_node_list
  until: tamada_node_list.rc == 0 and tamada_host.name | string in (tamada_node_list.stdout | from_json).reports
  retries: "{{ tamada_attempts }}"
  delay: 2
  changed_when: false
  check_mode: false
  when: tamada_host.is_witness
