---
- name: Prepare a new host
  when: not tamada_host.is_node and not ansible_check_mode
  block:
    # At the next boot, Debian's own empty server would take the port of the node.
    - name: Keep Debian from creating a PostgreSQL cluster
      ansible.builtin.lineinfile:
        path: /etc/postgresql-common/createcluster.d/tamada.conf
        line: create_main_cluster = false
        create: true
        mode: "0644"
      when: ansible_facts.os_family == 'Debian'

    - name: Install Tamada, PostgreSQL and etcd  # noqa: package-latest
      ansible.builtin.package:
        name: tamada
        state: latest

- name: Install pgBackRest
  ansible.builtin.package:
    name: pgbackrest
  when:
    - tamada_has_backups | bool and not tamada_witness | bool
    - tamada_host.is_node or not ansible_check_mode
