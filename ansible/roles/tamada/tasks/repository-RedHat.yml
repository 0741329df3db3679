---
- name: Add the rpm repository
  ansible.builtin.yum_repository:
    name: tamada
    description: Tamada
    baseurl: "{{ tamada_base_url }}/rpm/$basearch"
    gpgkey: file://{{ tamada_key_file }}
    gpgcheck: true
    repo_gpgcheck: true
    mode: "0644"
  register: tamada_rpm_repository

# Check mode needs current metadata to find an update. The option --assumeyes imports the key that is configured above.
- name: Refresh the metadata  # noqa: command-instead-of-module
  ansible.builtin.command: dnf --quiet --assumeyes --refresh --repo tamada --setopt tamada.skip_if_unavailable=false makecache
  changed_when: false
  check_mode: false
  when: not (ansible_check_mode and tamada_rpm_repository is changed)
