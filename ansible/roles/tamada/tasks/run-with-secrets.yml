---
# Runs tamada_script, which may contain secrets. The shell reads it from its standard input, because Ansible puts the
# keyword `environment` on a command line. The standard output is discarded, because it can contain the cluster secret.
# With setsid, the command finishes even if the run is interrupted.
- name: Run {{ tamada_script_name }}
  ansible.builtin.command:
    argv: [setsid, --wait, flock, "{{ tamada_lock_file }}", sh, -e]
    stdin: |
      {
      {{ tamada_script }}
      } </dev/null >/dev/null
  register: tamada_result
  changed_when: tamada_result.rc | default(1) == 0
  failed_when: false
  throttle: 1
  no_log: true

- name: Report the failure of {{ tamada_script_name }}
  ansible.builtin.fail:
    msg: "{{ tamada_script_name }} has failed: {{ tamada_result.stderr | default('Ansible could not run the command.') }}"
  when: tamada_result.rc | default(1) != 0

- name: Report the warnings of {{ tamada_script_name }}
  ansible.builtin.debug:
    msg: "{{ tamada_result.stderr_lines }}"
  when: tamada_result.stderr | length > 0
