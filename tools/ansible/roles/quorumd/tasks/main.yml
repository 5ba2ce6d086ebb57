# SPDX-License-Identifier: Apache-2.0
- name: Set up quorumd
  any_errors_fatal: true
  environment: {QUORUMD_SOCKET: "{{ quorumd_socket }}"}
  block:
    - ansible.builtin.import_tasks: install.yml
    - ansible.builtin.import_tasks: configure.yml
    - ansible.builtin.import_tasks: start.yml
    - ansible.builtin.include_tasks: restart.yml
      when: quorumd_outdated != []
