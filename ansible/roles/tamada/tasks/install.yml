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
      register: tamada_package
      until: tamada_package is succeeded or tamada_package.msg | default('') is not search(tamada_apt_lock_error)
      retries: "{{ tamada_attempts }}"
      delay: "{{ tamada_apt_lock_delay }}"

- name: Install pgBackRest
  ansible.builtin.package:
    name: pgbackrest
  register: tamada_package
  until: tamada_package is succeeded or tamada_package.msg | default('') is not search(tamada_apt_lock_error)
  retries: "{{ tamada_attempts }}"
  delay: "{{ tamada_apt_lock_delay }}"
  when:
    - tamada_has_backups | bool and not tamada_witness | bool
    - tamada_host.is_node or not ansible_check_mode
