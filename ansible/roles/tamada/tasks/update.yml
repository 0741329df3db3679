---
# The next task needs this package, which a node may lack if the role has not set it up.
- name: Install python3-apt
  ansible.builtin.apt:
    name: python3-apt
  register: tamada_package
  until: tamada_package is succeeded or tamada_package.msg | default('') is not search(tamada_apt_lock_error)
  retries: "{{ tamada_attempts }}"
  delay: "{{ tamada_apt_lock_delay }}"
  when: tamada_host.is_node and ansible_facts.os_family == 'Debian'

- name: Look for a newer package  # noqa: package-latest
  ansible.builtin.package:
    name: tamada
    state: latest
  check_mode: true
  register: tamada_newer_package
  changed_when: tamada_newer_package is changed or tamada_host.has_outdated_agent
  when: tamada_host.is_node

- name: Rank the node for the update
  ansible.builtin.set_fact:
    tamada_update:
      host: "{{ inventory_hostname }}"
      is_due: "{{ tamada_newer_package.changed }}"
      is_leader: "{{ tamada_is_leader | default(false) }}"

- name: Update one node at a time
  any_errors_fatal: true
  vars:
    tamada_queue: >-
      {{ ansible_play_hosts | map('extract', hostvars, 'tamada_update') | selectattr('is_due')
         | sort(attribute='is_leader') | map(attribute='host') | list }}
    tamada_failed: "{{ ansible_play_hosts_all | difference(ansible_play_hosts) | sort }}"
  block:
    - name: Refuse to update a degraded cluster
      ansible.builtin.fail:
        msg: >-
          An update is available, but these hosts have failed or are unreachable: {{ tamada_failed | join(', ') }}.
          No node was updated or added. Repair the hosts, or remove them from the inventory.
      when: tamada_queue | length > 0 and tamada_failed | length > 0

    - name: Update the standbys, and then the leader
      ansible.builtin.include_tasks: update-node.yml
      loop: "{{ tamada_queue }}"
      loop_control:
        loop_var: tamada_next
      when: not ansible_check_mode
