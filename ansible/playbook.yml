---
- name: Set up, grow and update a Tamada cluster
  hosts: tamada
  become: true
  gather_facts: false
  roles:
    - tamada
