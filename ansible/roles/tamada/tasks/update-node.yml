---
# Every host includes this file, so that Ansible keeps the order of the nodes, and stops all hosts after a failure.
- name: Update {{ tamada_next }}
  when: inventory_hostname == tamada_next
  any_errors_fatal: true
  block:
    - name: Identify the running agent  # noqa: command-instead-of-module
      ansible.builtin.command: &agent systemctl show --value --property InvocationID tamada.service
      register: tamada_agent_before
      changed_when: false

    # If this run is interrupted after the installation, the next run still has to restart the agent.
    - name: Mark the agent as outdated
      ansible.builtin.copy:
        dest: "{{ tamada_outdated_agent_file }}"
        content: "{{ tamada_agent_before.stdout }}"
        mode: "0644"

    - name: Install the newer package, which restarts only the agent  # noqa: package-latest
      ansible.builtin.package:
        name: tamada
        state: latest
      register: tamada_package
      until: tamada_package is succeeded or tamada_package.msg | default('') is not search(tamada_apt_lock_error)
      retries: "{{ tamada_attempts }}"
      delay: "{{ tamada_apt_lock_delay }}"

    - name: Identify the running agent again  # noqa: command-instead-of-module
      ansible.builtin.command: *agent
      register: tamada_agent_after
      changed_when: false

    # The installation succeeds even if it cannot restart the agent.
    - name: Restart the agent if the package has not done so
      ansible.builtin.command: tamada node restart-agent
      changed_when: true
      when: tamada_agent_after.stdout == tamada_agent_before.stdout

    # The list of members can still show what the previous agent has published.
    - name: Wait until the agent reports the installed version
      ansible.builtin.command:
        argv: [tamada, version, --format, json, --member, "{{ tamada_host.name }}"]
      register: tamada_versions
      until: >-
        tamada_versions.rc == 0 and
        ('(Tamada ' ~ (tamada_versions.stdout | from_json).tamada ~ ')') in (tamada_versions.stdout | from_json).members.values() | join
      retries: "{{ tamada_attempts }}"
      delay: 2
      changed_when: false
      when: not tamada_host.is_witness

    - name: Wait for the node
      ansible.builtin.include_tasks: wait.yml
