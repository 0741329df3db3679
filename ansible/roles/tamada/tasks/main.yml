---
# All files are included dynamically, because ansible-core 2.19 can lose `become` if an import is nested in a block.
- name: Check the variables
  ansible.builtin.include_tasks: validate.yml

- name: Inspect the hosts
  ansible.builtin.include_tasks: inspect.yml

- name: Decide whether to create a cluster or to join one
  ansible.builtin.include_tasks: decide.yml

# In check mode, a new host has no repository from which the package manager could simulate an installation.
- name: Configure the package repository
  ansible.builtin.include_tasks: repository.yml
  when: tamada_host.is_node or not ansible_check_mode

- name: Install the packages
  module_defaults:
    ansible.builtin.apt:
      install_recommends: false
      # The tasks repeat the attempt themselves, because older versions of Ansible do not pass this timeout to apt-get.
      lock_timeout: 0
  block:
    # The nodes are updated first, because a new host gets the newest release.
    - name: Update the nodes
      ansible.builtin.include_tasks: update.yml

    - name: Install Tamada on the new hosts
      ansible.builtin.include_tasks: install.yml

- name: Set up the new hosts
  ansible.builtin.include_tasks: setup.yml

# These steps wait for a run in which no host fails, because every node tests the backups, and a URL names the nodes.
- name: Configure the cluster from one node
  when:
    - ansible_play_hosts | length == ansible_play_hosts_all | length
    - inventory_hostname == tamada_contact
    - tamada_host.is_node or not ansible_check_mode
  block:
    - name: Set up backups
      ansible.builtin.include_tasks: backups.yml
      when: tamada_has_backups | bool

    - name: Create the databases
      ansible.builtin.include_tasks: databases.yml
      when: tamada_databases | length > 0
