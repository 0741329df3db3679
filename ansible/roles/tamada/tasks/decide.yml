---
# Sets tamada_contact to the host through which the others join. That host creates the cluster only if no host of the
# group can have one. The choice does not depend on the order of the inventory, so two runs never choose different hosts.
- name: Describe the host to the others
  ansible.builtin.set_fact:
    tamada_summary:
      host: "{{ inventory_hostname }}"
      has_cluster_files: "{{ tamada_host.has_cluster_files }}"
      is_member: "{{ tamada_host.is_node and not tamada_host.is_witness }}"
      is_witness: "{{ tamada_witness | bool }}"

- name: Find the cluster
  any_errors_fatal: true
  vars:
    tamada_summaries: "{{ ansible_play_hosts | sort | map('extract', hostvars, 'tamada_summary') | list }}"
    tamada_running: "{{ tamada_summaries | selectattr('is_member') | map(attribute='host') | list }}"
    tamada_candidates: "{{ tamada_summaries | rejectattr('is_witness') | map(attribute='host') | list }}"
    tamada_used: "{{ tamada_summaries | selectattr('has_cluster_files') | map(attribute='host') | list }}"
    tamada_absent: "{{ groups[tamada_group] | difference(ansible_play_hosts) | sort }}"
  block:
    - name: Refuse to create a second cluster
      ansible.builtin.fail:
        msg: >-
          Found no running database node to join, and a cluster may exist, so none is created.
          {% if tamada_absent %}These hosts have failed, are unreachable or are excluded: {{ tamada_absent | join(', ') }}.
          Run the playbook with all hosts, or with at least one running database node.{% endif %}
          {% if tamada_used %}These hosts have the files of a node in /etc/tamada, /var/lib/postgresql/tamada or
          /var/lib/pgsql/tamada: {{ tamada_used | join(', ') }}. Repair or restore that cluster first.{% endif %}
      when: tamada_running | length == 0 and (tamada_absent + tamada_used) | length > 0

    - name: Refuse a cluster of witnesses
      ansible.builtin.fail:
        msg: Every host has tamada_witness, but a cluster needs a database node.
      when: tamada_candidates | length == 0

    - name: Choose the host through which the others join
      ansible.builtin.set_fact:
        tamada_contact: "{{ (tamada_running + tamada_candidates) | first }}"

    - name: Refuse hosts of different clusters
      ansible.builtin.fail:
        msg: "{{ inventory_hostname }} and {{ tamada_contact }} belong to different clusters. Give each cluster its own group."
      when:
        - inventory_hostname in tamada_running
        - tamada_members | intersect(hostvars[tamada_contact].tamada_members) | length == 0
