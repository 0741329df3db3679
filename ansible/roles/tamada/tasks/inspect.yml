---
- name: Identify the operating system
  ansible.builtin.setup:
    gather_subset: ["!all", "!min", distribution, pkg_mgr, service_mgr, user]

- name: Check the operating system
  ansible.builtin.assert:
    that:
      - ansible_facts.os_family in ['Debian', 'RedHat']
      - ansible_facts.service_mgr == 'systemd'
    fail_msg: >-
      Found {{ ansible_facts.distribution }} with {{ ansible_facts.service_mgr }}, expected a system of the Debian or
      Red Hat family with systemd.
    quiet: true

- name: Check that the role runs as root
  ansible.builtin.assert:
    that: ansible_facts.effective_user_id == 0
    fail_msg: "The role runs as {{ ansible_facts.user_id }}, but needs root. Add `become: true` to the play."
    quiet: true

- name: Read the state of the host
  ansible.builtin.command:
    argv: [flock, "{{ tamada_lock_file }}", sh, -s, "{{ tamada_config_file }}", "{{ tamada_outdated_agent_file }}"]
    stdin: "{{ lookup('ansible.builtin.file', 'host-state.sh') }}"
  register: tamada_state
  changed_when: false
  check_mode: false

- name: Remember the state of the host
  ansible.builtin.set_fact:
    tamada_host: "{{ tamada_state.stdout | from_yaml }}"

- name: Check the nodes
  when: tamada_host.is_node
  block:
    # A node can be stopped for a good reason. After a recovery of etcd, its start could even cause a split brain.
    - name: Check that the agent is running
      ansible.builtin.assert:
        that: tamada_host.is_running
        fail_msg: >-
          This host is a node, but its agent is not running, and the role does not start a stopped node. Read
          `journalctl -u tamada`, and run `systemctl enable --now tamada`, or remove the host from the inventory.
        quiet: true

    - name: Check that tamada_witness matches the node
      ansible.builtin.assert:
        that: tamada_host.is_witness == tamada_witness | bool
        fail_msg: >-
          This node is {{ 'a witness' if tamada_host.is_witness else 'a database node' }}, but tamada_witness is
          {{ tamada_witness | bool | lower }}. Correct the variable, or remove the node and set up the machine again.
        quiet: true

    - name: Wait for the node
      ansible.builtin.include_tasks: wait.yml
