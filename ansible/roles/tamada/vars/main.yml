---
tamada_base_url: "{{ tamada_repository_url | regex_replace('/+$', '') }}"
tamada_key_file: "{{ '/usr/share/keyrings' if ansible_facts.os_family == 'Debian' else '/etc/pki/rpm-gpg' }}/tamada.asc"
tamada_config_file: /etc/tamada/tamada.yml
tamada_has_backups: "{{ tamada_backup_to != 'none' }}"

# A wait ends after this many attempts, which are two seconds apart.
tamada_attempts: 90

# A task that finds apt locked is repeated for 15 minutes, because a new machine often runs unattended-upgrades.
tamada_apt_lock_error: (Could not get|Unable to acquire the dpkg frontend|Unable to|Failed to) lock
tamada_apt_lock_delay: 10

# This lock is held while a command changes the host, even if the run that has started the command was interrupted.
tamada_lock_file: /run/tamada-ansible.lock

# This file identifies the agent that was running when the last update began. A reboot removes it.
tamada_outdated_agent_file: /run/tamada-ansible.outdated

# With these options, a host would not join the cluster of its group, or a password would be on a command line.
tamada_refused_options: >-
  ^--(join|standby-of|restore-from|from-patroni|backup-to|witness|output|overwrite|force|no-start|[a-z]+-password)\b

tamada_setup_arguments: >-
  {{ (['--yes']
      + (['--witness'] if tamada_witness | bool else [])
      + (['--site', tamada_site] if tamada_site | string | length > 0 else [])
      + tamada_setup_options) | map('quote') | join(' ') }}
