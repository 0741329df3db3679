---
# The file has the name of the one in the release directory, because apt refuses two entries with different keys.
- name: Add the apt repository
  ansible.builtin.copy:
    dest: /etc/apt/sources.list.d/tamada.sources
    content: |
      Types: deb
      URIs: {{ tamada_base_url }}/apt
      Suites: stable
      Components: main
      Signed-By: {{ tamada_key_file }}
    mode: "0644"

# Unlike the module, the command says why a repository cannot be used. Check mode needs current lists to find an update.
- name: Refresh the package lists  # noqa: command-instead-of-module
  ansible.builtin.command: apt-get -qq -o APT::Update::Error-Mode=any update
  environment:
    LC_ALL: C
  register: tamada_apt_update
  until: tamada_apt_update.stderr | default('') is not search(tamada_apt_lock_error)
  retries: "{{ tamada_attempts }}"
  delay: "{{ tamada_apt_lock_delay }}"
  changed_when: false
  check_mode: false
