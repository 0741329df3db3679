---
# The key is downloaded only once. A signature is worthless if the server can replace the key.
- name: Look for the signing key
  ansible.builtin.stat:
    path: "{{ tamada_key_file }}"
  register: tamada_key

- name: Download the signing key
  ansible.builtin.get_url:
    url: "{{ tamada_base_url }}/tamada.asc"
    dest: "{{ tamada_key_file }}"
    mode: "0644"
  when: not tamada_key.stat.exists

- name: Add the repository to the package manager
  ansible.builtin.include_tasks: repository-{{ ansible_facts.os_family }}.yml
